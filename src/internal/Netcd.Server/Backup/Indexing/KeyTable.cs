using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Indexing;

/// <summary>Rows in the order of their keys, in pages that are objects of their own. The rows of one key share a page.</summary>
internal sealed class KeyTable<TRow> : IKeyTable
    where TRow : struct, IKeyRow<TRow>
{
    private readonly uint _writer;
    private readonly byte[][] _firstKeys; // Of each page but the first.
    private readonly TRow[] _lastPage;
    private readonly Func<int, string> _nameOf;
    private (int Number, TRow[] Rows) _loaded = (-1, []);

    /// <summary>Reads what <see cref="KeyTableWriter.WriteTo"/> has written.</summary>
    public KeyTable(BinaryReader root, Func<int, string> nameOf)
    {
        _writer = root.ReadUInt32();
        _firstKeys = root.ReadList(Fields.ReadKey);
        _lastPage = ReadRows(root);
        _nameOf = nameOf;
    }

    /// <summary>Makes a table that is only in memory, from sorted rows.</summary>
    public KeyTable(TRow[] rows) => (_firstKeys, _lastPage, _nameOf) = ([], rows, static _ => "");

    public string? FindNeededPage(byte[] key) => PageOf(key) is var page && page < _firstKeys.Length && page != _loaded.Number
        ? _nameOf(page)
        : null;

    public void Load(byte[] key, byte[] content)
    {
        var page = PageOf(key);
        _loaded = (page, ArchiveStore.Decode(_nameOf(page), content, input => input.ReadUInt32() == _writer
            ? ReadRows(input)
            : throw new ArchiveException($"The backup's object {_nameOf(page)} is another writer's.")));
    }

    public byte[]? FindPageEnd(byte[] key) => _firstKeys.ElementAtOrDefault(PageOf(key));

    /// <summary>Returns the rows from a key to the end of its page, which must be loaded.</summary>
    public ArraySegment<TRow> ReadFrom(byte[] key)
    {
        Invariant.Holds(FindNeededPage(key) is null);
        var rows = PageOf(key) == _firstKeys.Length ? _lastPage : _loaded.Rows;
        return new ArraySegment<TRow>(rows)[Sorted.CountWhile(rows, row => Sorted.Keys.Compare(row.Key, key) < 0)..];
    }

    /// <summary>Reads all rows, a page at a time. It blocks.</summary>
    public IEnumerable<TRow> ReadAll(ArchiveStore archive) => _firstKeys.Prepend([]).SelectMany(key =>
    {
        if (FindNeededPage(key) is { } name)
        {
            Load(key, archive.Read(name));
        }

        return ReadFrom(key);
    });

    private static TRow[] ReadRows(BinaryReader input)
    {
        var rows = new List<TRow>();
        while (input.BaseStream.Position < input.BaseStream.Length)
        {
            rows.Add(TRow.Read(input));
        }

        return [.. rows];
    }

    private int PageOf(byte[] key) => Sorted.CountWhile(_firstKeys, first => Sorted.Keys.Compare(first, key) <= 0);
}

/// <summary>The pages of a table with any kind of row, so that those of several tables can be downloaded at once.</summary>
internal interface IKeyTable
{
    /// <summary>Returns the object with the page of a key; null if that page is in memory.</summary>
    string? FindNeededPage(byte[] key);

    /// <summary>Takes the content of that object, and drops the page before.</summary>
    /// <exception cref="ArchiveException">It is no page of this table.</exception>
    void Load(byte[] key, byte[] content);

    /// <summary>Returns the first key of the page after that of a key; null if there is none.</summary>
    byte[]? FindPageEnd(byte[] key);
}
