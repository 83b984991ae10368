namespace Netcd.TestKit.Fuzzing;

/// <summary>Mutates a protobuf message without its schema: wire types, groups, lengths, integers, nesting, repetition.</summary>
public static class ProtoMutation
{
    private const int VarintType = 0;
    private const int BytesType = 2;
    private const int StartGroupType = 3;
    private const int EndGroupType = 4;

    private static readonly ulong[] Extremes =
    [
        0, 1, 2, 127, 128, int.MaxValue, 1UL << 31, uint.MaxValue, 1UL << 32, 9_000_000_000, 9_000_000_001, long.MaxValue - 1,
        long.MaxValue, 1UL << 63, unchecked((ulong)int.MinValue), ulong.MaxValue - 1, ulong.MaxValue,
    ];

    private static readonly int[] Counts = [2, 3, 64, 100, 127, 128, 129, 1000, 10_001, int.MaxValue];

    /// <summary>Makes one or two changes. Each may add about <paramref name="growthBytesMax"/> bytes.</summary>
    public static byte[] Of(byte[] valid, Random random, int growthBytesMax)
    {
        ArgumentNullException.ThrowIfNull(random);
        var mutated = Mutate(valid, random, growthBytesMax);
        return random.Next(4) == 0 ? Mutate(mutated, random, growthBytesMax) : mutated;
    }

    /// <summary>Returns an integer at which arithmetic tends to go wrong.</summary>
    public static ulong Extreme(Random random) =>
        Extremes[random?.Next(Extremes.Length) ?? throw new ArgumentNullException(nameof(random))];

    /// <summary>Encodes a length-delimited field.</summary>
    public static byte[] Bytes(int number, ReadOnlySpan<byte> payload) =>
        [.. Tag(number, BytesType), .. Varint((ulong)payload.Length), .. payload];

    /// <summary>Encodes a varint field.</summary>
    public static byte[] Number(int number, ulong value) => [.. Tag(number, VarintType), .. Varint(value)];

    /// <summary>Returns a count around a usual limit, or as many items as fit.</summary>
    internal static int Count(Random random, int itemBytes, int bytesMax) =>
        Math.Min(Counts[random.Next(Counts.Length)], (bytesMax / Math.Max(itemBytes, 1)) + 1);

    private static byte[] Mutate(byte[] message, Random random, int bytesMax)
    {
        if (Parse(message) is not { } fields || random.Next(10) == 0)
        {
            return Mutation.Of(message, random);
        }

        var field = fields.Count > 0 ? fields[random.Next(fields.Count)] : new Field(Number: 1, Start: 0, End: 0, Payload: null);
        var replacement = field.Payload is { } inner && random.Next(4) > 0 && Parse(inner) is { Count: > 0 }
            ? Bytes(field.Number, Mutate(inner, random, bytesMax))
            : Replace(field, message[field.Start..field.End], message, random, bytesMax);
        return [.. message.AsSpan(0, field.Start), .. replacement, .. message.AsSpan(field.End)];
    }

    private static byte[] Replace(Field field, byte[] encoded, byte[] message, Random random, int bytesMax)
    {
        var (number, payload) = (field.Number, field.Payload ?? []);
        var value = encoded[Math.Min(Tag(number, 0).Length, encoded.Length)..];
        var other = random.Next(4) > 0 ? random.Next(16) : (int)Extreme(random);
        var depth = Count(random, itemBytes: 8, bytesMax);
        return random.Next(16) switch
        {
            0 => [],
            1 => [.. Tag(number, random.Next(8)), .. value],
            2 => [.. Tag(other, field.Payload is null ? VarintType : BytesType), .. value],
            3 => [.. Tag(other, StartGroupType), .. encoded, .. Tag(random.Next(4) > 0 ? other : number, EndGroupType)],
            4 => [.. encoded, .. Repeat(Tag(other, StartGroupType), depth), .. Repeat(Tag(other, EndGroupType), depth - random.Next(2))],
            5 => [.. Tag(number, BytesType), .. Varint(random.Next(2) == 0 ? Extreme(random) : (ulong)payload.Length + 1), .. payload],
            6 => [.. Tag(number, VarintType), .. Repeat([0x80], random.Next(8, 12)), 1],
            7 => Repeat(encoded, Count(random, encoded.Length, bytesMax)),
            8 => Repeat(Bytes(number, []), Count(random, itemBytes: 2, bytesMax)),
            9 => Nest(message, number, Parse(payload) is [var first, ..] ? first.Number : number, depth),
            10 => Bytes(number, Repeat([(byte)random.Next(256)], Count(random, itemBytes: 1, bytesMax))),
            11 => [.. encoded, .. Number(other, Extreme(random))],
            _ => field.Payload is null ? Number(number, Extreme(random)) : Bytes(number, Mutation.Of(payload, random)),
        };
    }

    /// <summary>Wraps a message in two fields by turns, as a transaction is in an operation of a transaction.</summary>
    private static byte[] Nest(byte[] message, int outer, int inner, int depth)
    {
        var parts = new Stack<byte[]>([message]);
        for (var (level, length) = (0, message.Length); level < 2 * depth; level++)
        {
            parts.Push([.. Tag(level % 2 == 0 ? inner : outer, BytesType), .. Varint((ulong)length)]);
            length += parts.Peek().Length;
        }

        return [.. parts.SelectMany(static part => part)];
    }

    private static byte[] Repeat(byte[] bytes, int count)
    {
        var repeated = new byte[bytes.Length * count];
        for (var i = 0; i < count; i++)
        {
            bytes.CopyTo(repeated, i * bytes.Length);
        }

        return repeated;
    }

    private static byte[] Tag(int number, int wireType) => Varint(((ulong)(uint)number << 3) | (uint)wireType);

    private static byte[] Varint(ulong value) => value < 0x80 ? [(byte)value] : [(byte)(value | 0x80), .. Varint(value >> 7)];

    /// <summary>Returns null unless the bytes are a message of varints and length-delimited fields.</summary>
    private static List<Field>? Parse(byte[] message)
    {
        List<Field> fields = [];
        for (var offset = 0; offset < message.Length;)
        {
            var start = offset;
            if (ReadVarint(message, ref offset) is not (>= 8 and <= int.MaxValue and var tag)
                || ReadVarint(message, ref offset) is not { } value)
            {
                return null;
            }

            var isBytes = (tag & 7) == BytesType && value <= (ulong)(message.Length - offset);
            if (!isBytes && (tag & 7) != VarintType)
            {
                return null;
            }

            var payload = isBytes ? message[offset..(offset += (int)value)] : null;
            fields.Add(new Field((int)(tag >> 3), start, offset, payload));
        }

        return fields;
    }

    private static ulong? ReadVarint(byte[] bytes, ref int offset)
    {
        var value = 0UL;
        for (var shift = 0; shift < 64 && offset < bytes.Length; shift += 7)
        {
            value |= (ulong)(bytes[offset] & 0x7f) << shift;
            if (bytes[offset++] < 0x80)
            {
                return value;
            }
        }

        return null;
    }

    private sealed record Field(int Number, int Start, int End, byte[]? Payload);
}
