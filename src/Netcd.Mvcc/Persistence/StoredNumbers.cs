using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.Persistence;

/// <summary>
/// A message whose fields 1, 2, 3 are numbers, of which zeros are left out: etcd's <c>leasepb.Lease</c> and <c>AlarmMember</c>.
/// </summary>
internal static class StoredNumbers
{
    public const int BytesMax = FieldsMax * (1 + VarintBytesMax);

    private const int FieldsMax = 3;
    private const int VarintBytesMax = 10;

    /// <returns>How many bytes it has.</returns>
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

    /// <exception cref="StoredFormatException">The bytes are not a message of numbers.</exception>
    public static void Read(ReadOnlySpan<byte> source, Span<long> numbers)
    {
        for (var at = 0; at < source.Length;)
        {
            var tag = source[at++];
            var field = tag >> 3;
            if ((tag & 7) != 0 || field == 0 || field > numbers.Length)
            {
                throw new StoredFormatException($"{Convert.ToHexStringLower(source)} has the unknown field {tag:x2}");
            }

            numbers[field - 1] = Varint.Read(source, ref at);
        }
    }
}
