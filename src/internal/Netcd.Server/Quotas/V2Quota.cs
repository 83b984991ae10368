using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Server.Cluster;
using Netcd.Server.Entries;
using Netcd.Server.Logging;
using Netcd.Server.Memory;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Store.V2;
using Netcd.Store.V2.Tree;

namespace Netcd.Server.Quotas;

/// <summary>Refuses the v2 writes that would grow the keys beyond their share of memory. Thread-safe.</summary>
internal sealed class V2Quota(
    V2Store store, MvccReader v3, MemberOptions options, ClusterMembership membership, TimeProvider time, ILogger logger)
    : IQuota<V2Command>
{
    private readonly Budget _budget = new(time, options.Threads);
    private int _hasLogged;

    public long Bytes => store.MemoryBytes;

    public long BytesMax => (options.Memory with { IsAlone = membership.IsAlone }).V2BytesMax(v3.ReadSize().MemoryBytes);

    /// <summary>Whether deletions are urgent.</summary>
    public bool IsNearlyFull => Bytes > BytesMax / 10 * 9;

    public bool TryReserve(Reservation room, V2Command write, out Budget queue)
    {
        queue = _budget;
        return write.Method is not (V2Method.Put or V2Method.Post) || !IsClientData(write)
            || TryReserve(room, NodeSize.OfNewKey(write.Path, write.Value)) || GrowthOf(write) <= 0;
    }

    public bool TryDecide(Reservation room, V2Command write, out ProposalResult.Failed? refusal)
    {
        var used = Bytes; // Read first, or a write to the same key could count twice.
        var bytes = GrowthOf(write);
        var isReserved = bytes <= 0 || TryReserve(room, bytes);
        refusal = !isReserved && used + bytes > BytesMax ? Refuse() : null;
        return isReserved || refusal is not null;
    }

    private bool TryReserve(Reservation room, long bytes) => room.KeepIf(_budget, room.Hold(_budget, bytes) + Bytes <= BytesMax);

    private ProposalResult.Failed Refuse()
    {
        var reason = $"the v2 keys take {MemoryBudget.ToMiB(Bytes)} MiB, and this write would exceed their {MemoryBudget.ToMiB(BytesMax)} "
            + "MiB of this member's memory; delete keys, or give the members more memory";
        if (Interlocked.Exchange(ref _hasLogged, 1) == 0)
        {
            MemberLog.V2KeysFull(logger, reason);
        }

        return new ProposalResult.Failed($"etcdserver: no space: {reason}") { IsRefusal = true };
    }

    /// <summary>Whether a command writes a key, a user or a role. The cluster's records and the auth switch are never refused.</summary>
    private static bool IsClientData(V2Command command) =>
        command.Path.IsWithin(KeySpaces.Client) || (command.Path.IsWithin(KeySpaces.Auth) && command.Path.Depth > 2);

    /// <summary>A renewal adds nothing, and a new value only what it is larger. Locks and leaders need that.</summary>
    private long GrowthOf(V2Command command) =>
        command.Method == V2Method.Put && store.Peek(command.Path) is { } node && (command.ExpirationNs == 0 || node.ExpirationNs != 0)
            ? NodeSize.OfText(command.Value) - NodeSize.OfText(node.Value)
            : NodeSize.OfNewKey(command.Path, command.Value);
}
