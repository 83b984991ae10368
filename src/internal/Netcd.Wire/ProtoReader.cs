using System.Runtime.CompilerServices;

namespace Netcd.Wire;

/// <summary>Reads protobuf fields in sequence (proto2 wire format). Unknown fields can be skipped.</summary>
/// <remarks>Malformed input throws <see cref="WireFormatException"/> and no other exception.</remarks>
public ref struct ProtoReader(ReadOnlySpan<byte> input)
{
    private const int VarintWireType = 0;
    private const int Fixed64WireType = 1;
    private const int BytesWireType = 2;
    private const int GroupStartWireType = 3;
    private const int GroupEndWireType = 4;
    private const int Fixed32WireType = 5;
    private const int GroupDepthMax = 100;

    private readonly ReadOnlySpan<byte> _input = input;
    private int _position;
    private int _wireType;

    /// <summary>The number of the current field, set by <see cref="Next"/>.</summary>
    public int Field { get; private set; }

    /// <summary>The wire type of that field: 0 for a varint, 2 for a length-delimited field.</summary>
    public readonly int WireType => _wireType;

    /// <summary>Moves to the next field. Returns false at the end of the message.</summary>
    public bool Next()
    {
        if (_position == _input.Length)
        {
            return false;
        }

        var tag = ReadVarint();
        _wireType = (int)(tag & 7);
        if (tag >> 3 is 0 or > int.MaxValue)
        {
            throw IllegalField(tag >> 3);
        }

        Field = (int)(tag >> 3);
        return true;
    }

    public ulong Varint()
    {
        Expect(VarintWireType);
        return ReadVarint();
    }

    public bool Bool() => Varint() != 0;

    /// <summary>Reads a string, bytes or message field as a slice of the input.</summary>
    public ReadOnlySpan<byte> Bytes()
    {
        Expect(BytesWireType);
        var length = ReadVarint();
        if (length > (ulong)(_input.Length - _position))
        {
            throw PastTheEnd(length);
        }

        var bytes = _input.Slice(_position, (int)length);
        _position += (int)length;
        return bytes;
    }

    /// <summary>Like <see cref="Bytes"/>, but returns the field's range in the input.</summary>
    public Range BytesRange()
    {
        var length = Bytes().Length;
        return (_position - length).._position;
    }

    /// <summary>Skips an unknown field of any wire type, including a group.</summary>
    public void Skip() => Skip(groupDepth: 0);

    private void Skip(int groupDepth)
    {
        switch (_wireType)
        {
            case VarintWireType:
                ReadVarint();
                break;
            case BytesWireType:
                Bytes();
                break;
            case Fixed64WireType:
                SkipFixed(sizeof(ulong));
                break;
            case Fixed32WireType:
                SkipFixed(sizeof(uint));
                break;
            case GroupStartWireType:
                SkipGroup(groupDepth + 1);
                break;
            default:
                throw new WireFormatException($"field {Field} has wire type {_wireType}");
        }
    }

    private void SkipGroup(int depth)
    {
        var group = Field;
        if (depth > GroupDepthMax)
        {
            throw new WireFormatException($"groups are nested more than {GroupDepthMax} deep at byte {_position}");
        }

        while (Next())
        {
            if (_wireType == GroupEndWireType && Field == group)
            {
                return;
            }

            Skip(depth);
        }

        throw new WireFormatException($"group {group} extends past the end at byte {_input.Length}");
    }

    private void SkipFixed(int count)
    {
        if (_input.Length - _position < count)
        {
            throw new WireFormatException($"field {Field} extends past the end at byte {_input.Length}");
        }

        _position += count;
    }

    private readonly void Expect(int wireType)
    {
        if (_wireType != wireType)
        {
            throw Unexpected(wireType);
        }
    }

    // The messages are built apart, so that the methods which throw them are small enough to be inlined.
    private readonly WireFormatException IllegalField(ulong field) => new($"illegal field number {field} at byte {_position}");

    private readonly WireFormatException PastTheEnd(ulong length) =>
        new($"field {Field} of {length} bytes extends past the end at byte {_input.Length}");

    private readonly WireFormatException Unexpected(int wireType) => new($"field {Field} has wire type {_wireType}, expected {wireType}");

    /// <summary>
    /// Reads the varint at <paramref name="position"/> and advances past it. Returns false if it is truncated or exceeds 64 bits.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool TryReadVarint(ReadOnlySpan<byte> input, ref int position, out ulong value)
    {
        value = 0;
        for (var shift = 0; shift < 64 && position < input.Length; shift += 7)
        {
            var next = input[position++];
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return true;
            }
        }

        return false;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)] // Nearly all tags and lengths are one byte.
    private ulong ReadVarint() => _position < _input.Length && _input[_position] < 0x80 ? _input[_position++] : ReadLongVarint();

    private ulong ReadLongVarint()
    {
        var start = _position;
        if (TryReadVarint(_input, ref _position, out var value))
        {
            return value;
        }

        throw new WireFormatException(_position - start == ProtoWriter.VarintBytesMax
            ? $"number of more than 64 bits at byte {_position}"
            : $"truncated varint at byte {_position}");
    }
}
