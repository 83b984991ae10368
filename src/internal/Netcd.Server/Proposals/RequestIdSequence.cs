using Netcd.Raft;

namespace Netcd.Server.Proposals;

/// <summary>Generates request IDs that are unique in the cluster, even across restarts. Thread-safe.</summary>
/// <remarks>
/// The layout is etcd's: 16 bits of the member ID, 40 bits of the start time in ms, and an 8-bit counter that overflows into the time.
/// </remarks>
internal sealed class RequestIdSequence(MemberId member, DateTimeOffset start)
{
    private const int MemberBits = 16;
    private const int CounterBits = 64 - MemberBits;
    private const int TimeBits = 40;
    private const int SequenceBits = CounterBits - TimeBits;
    private const ulong CounterMask = (1UL << CounterBits) - 1;

    private readonly ulong _prefix = member.Value << CounterBits;
    private ulong _counter =
        ((ulong)start.ToUnixTimeMilliseconds() & ((1UL << TimeBits) - 1)) << SequenceBits;

    public ulong Next() => _prefix | (Interlocked.Increment(ref _counter) & CounterMask);
}
