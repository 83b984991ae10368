namespace Netcd.LoadTest.Grpc;

/// <summary>Reads the fields of a protobuf message in order, without allocating. It knows only numbers and bytes.</summary>
internal ref struct ProtoFields(ReadOnlySpan<byte> message)
{
    private ReadOnlySpan<byte> _rest = message;

    public long Number { get; private set; }

    public ReadOnlySpan<byte> Bytes { get; private set; }

    /// <summary>Returns the first field with a number. It is zero and empty if the message lacks it.</summary>
    public static ProtoFields Find(ReadOnlySpan<byte> message, int field) =>
        new ProtoFields(message) is var fields && fields.MoveTo(field) ? fields : default;

    /// <summary>Moves to the next field with a number. Returns false if there is none.</summary>
    public bool MoveTo(int field)
    {
        while (!_rest.IsEmpty)
        {
            var tag = ReadVarint();
            Number = ReadVarint();
            Bytes = _rest[..((tag & 7) == 2 ? (int)Number : 0)];
            _rest = _rest[Bytes.Length..];
            if (tag >> 3 == field)
            {
                return true;
            }
        }

        return false;
    }

    private long ReadVarint()
    {
        var (number, length) = (0L, 0);
        do
        {
            number |= (long)(_rest[length] & 0x7f) << (7 * length);
        }
        while (_rest[length++] > 0x7f);
        _rest = _rest[length..];
        return number;
    }
}
