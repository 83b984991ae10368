namespace Netcd.Mvcc.Records;

/// <summary>Iterates over records in revision order.</summary>
internal struct RecordCursor(BlockList blocks, long from, long to)
{
    private int _position = blocks.Find(from);
    private RecordBlock? _block;
    private int _next;

    public KeyRecord Current { get; private set; }

    public readonly RecordCursor GetEnumerator() => this;

    public bool MoveNext()
    {
        while (_position < blocks.Count)
        {
            var block = _block ??= blocks[_position];
            while (_next < block.UsedWords)
            {
                Current = block.At(_next);
                _next += Current.Words;
                if (Current.Main > to)
                {
                    return false;
                }

                if (Current.Main >= from)
                {
                    return true;
                }
            }

            _position++;
            _block = null;
            _next = 0;
        }

        return false;
    }
}
