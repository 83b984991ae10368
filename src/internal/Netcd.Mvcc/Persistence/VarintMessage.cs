using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.Persistence;

/// <summary>
/// Encodes protobuf messages whose fields 1 to 3 are varints, omitting zeros: etcd's <c>leasepb.Lease</c> and <c>AlarmMember</c>.
/// </summary>
internal static class VarintMessage
{
    public const int BytesMax = FieldsMax * (1 + VarintBytesMax);

    private const int FieldsMax = 3;
    private const int VarintBytesMax = 10;

    /// <returns>The number of bytes written.</returns>
    public static int Write(ReadOnlySpan<long> numbers, Span<byte> target)
    {
        var at = 0;
        for (var field = 0; field < numbers.Length; field++)
        {
            if (numbers[field] != 0)
            {
                target[at++] = (byte)((field + 1) << 3);
                Varint.Write(target, ref at, numbers[field]);
            }
        }

        return at;
    }

    /// <exception cref="MvccFormatException">The bytes are not a message of varint fields.</exception>
    public static void Read(ReadOnlySpan<byte> source, Span<long> numbers)
    {
        for (var at = 0; at < source.Length;)
        {
            var tag = source[at++];
            var field = tag >> 3;
            if ((tag & 7) != 0 || field == 0 || field > numbers.Length)
            {
                throw new MvccFormatException($"{Convert.ToHexStringLower(source)} has the unknown field {tag:x2}");
            }

            numbers[field - 1] = Varint.Read(source, ref at);
        }
    }
}
