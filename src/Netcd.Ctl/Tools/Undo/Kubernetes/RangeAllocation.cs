using System.Net;
using System.Numerics;
using Netcd.Ctl.Tools.Kubernetes;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>The API server's bitmap of the node ports, or the cluster IPs, that are in use. It is a big-endian number.</summary>
internal sealed class RangeAllocation(StoredObject stored)
{
    private const int OffsetsMax = 1 << 20; // The API server allows no larger range.
    private const string Data = "data";

    public StoredObject Stored => stored;

    /// <summary>Such as <c>30000-32767</c> or <c>10.96.0.0/12</c>.</summary>
    public string Range { get; } = stored.Root["range"]?.Text ?? "";

    public BigInteger Bits { get; } = NumberOf(stored.Root[Data]?.Bytes ?? []);

    /// <summary>Returns the bit of a port or an address; 0 if it is not in the range.</summary>
    public BigInteger BitOf(string value)
    {
        BigInteger offset = -1;
        if (int.TryParse(value, out var port))
        {
            if (Range.Split('-') is [var low, var high] && int.TryParse(low, out var first) && int.TryParse(high, out var last))
            {
                offset = port <= last ? port - first : -1;
            }
        }
        else if (IPNetwork.TryParse(Range, out var network) && IPAddress.TryParse(value, out var address) && network.Contains(address))
        {
            offset = NumberOf(address.GetAddressBytes()) - NumberOf(network.BaseAddress.GetAddressBytes()) - 1;
        }

        return offset >= 0 && offset < OffsetsMax ? BigInteger.One << (int)offset : 0;
    }

    public StoredObject With(BigInteger added) =>
        stored.With(stored.Root.WithBytes(Data, (Bits | added).ToByteArray(isUnsigned: true, isBigEndian: true)));

    private static BigInteger NumberOf(byte[] bytes) => new(bytes, isUnsigned: true, isBigEndian: true);
}
