using Netcd.Mvcc.Persistence;

namespace Netcd.Mvcc.Alarms;

/// <summary>The cause of a NOSPACE alarm that ends by itself. The log entry and <c>db</c> have it where etcd does not look.</summary>
/// <param name="WriteBytes">The write that did not fit, or 0.</param>
/// <param name="QuotaBytes">The member's quota; negative for none.</param>
/// <param name="MemoryBytesMax">The member's limit for <see cref="MvccSize.MemoryBytes"/>.</param>
public sealed record SpaceShortage(long WriteBytes, long QuotaBytes, long MemoryBytesMax)
{
    /// <summary>Returns null for empty or unknown bytes, so that the alarm stays.</summary>
    internal static SpaceShortage? Decode(ReadOnlySpan<byte> data)
    {
        Span<long> numbers = stackalloc long[3];
        try
        {
            VarintMessage.Read(data, numbers);
        }
        catch (MvccFormatException)
        {
            return null;
        }

        return data.IsEmpty ? null : new SpaceShortage(numbers[0], numbers[1], numbers[2]);
    }

    internal byte[] Encode()
    {
        Span<byte> data = stackalloc byte[VarintMessage.BytesMax];
        return data[..VarintMessage.Write([WriteBytes, QuotaBytes, MemoryBytesMax], data)].ToArray();
    }
}
