using System.Buffers.Binary;
using Netcd.Raft;

namespace Netcd.Server.Cluster;

/// <summary>Marks the ID of a learner that becomes a voter unasked. The upper bits of a marked ID are a hash of the lower ones.</summary>
public static class AutoPromotionMark
{
    private const ulong LowerBits = (1UL << 40) - 1;

    public static MemberId ApplyTo(MemberId id)
    {
        var lower = id.Value & LowerBits;
        var bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, lower);
        return new MemberId((IdentityHash.Compute(bytes) & ~LowerBits) | lower);
    }

    public static bool IsOn(MemberId id) => ApplyTo(id) == id;
}
