namespace Netcd.Server.Backup.Indexing;

/// <summary>Cuts sorted rows into the pages of a <see cref="KeyTable{TRow}"/>. It holds one page in memory.</summary>
internal sealed class KeyTableWriter : IDisposable
{
    private readonly MemoryStream _page = new();
    private readonly BinaryWriter _output;
    private readonly List<byte[]> _firstKeys = [];
    private readonly long _pageBytes;
    private readonly uint _writer;
    private readonly Action<int, ReadOnlyMemory<byte>> _addPage;
    private byte[] _lastKey = [];

    /// <param name="pageBytes">A page ends with the first key that takes it to this size.</param>
    /// <param name="writer">Is stored in each page. Two writers may use the same names, and their pages must not be mixed.</param>
    /// <param name="addPage">Gets each page but the last, with its number. The content is valid only during the call.</param>
    public KeyTableWriter(long pageBytes, uint writer, Action<int, ReadOnlyMemory<byte>> addPage)
    {
        (_pageBytes, _writer, _addPage) = (pageBytes, writer, addPage);
        _output = new BinaryWriter(_page);
        _output.Write(writer);
    }

    private ReadOnlyMemory<byte> Page => _page.GetBuffer().AsMemory(0, (int)_page.Length);

    public void Add<TRow>(TRow row)
        where TRow : struct, IKeyRow<TRow>
    {
        var order = row.Key.AsSpan().SequenceCompareTo(_lastKey);
        Invariant.Holds(order >= 0);
        if (order > 0 && _page.Length >= _pageBytes)
        {
            _addPage(_firstKeys.Count, Page);
            _firstKeys.Add(row.Key);
            _page.SetLength(sizeof(uint));
        }

        row.Write(_output);
        _lastKey = row.Key;
    }

    /// <summary>Ends a root with the table. That includes the last page, so a small table needs no object of its own.</summary>
    public void WriteTo(BinaryWriter root)
    {
        root.Write(_writer);
        root.WriteList(_firstKeys, root.WriteKey);
        root.Write(Page.Span[sizeof(uint)..]);
    }

    public void Dispose()
    {
        _output.Dispose();
        _page.Dispose();
    }
}
