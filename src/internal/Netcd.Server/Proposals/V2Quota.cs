using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Server.Cluster;
using Netcd.Server.Entries;
using Netcd.Server.Logging;
using Netcd.Server.Memory;
using Netcd.Store.V2;
using Netcd.Store.V2.Tree;

namespace Netcd.Server.Proposals;

/// <summary>Refuses the v2 writes that would grow the keys beyond their share of memory. Thread-safe.</summary>
/// <remarks>The check precedes the proposal. An entry in the log is always applied, as etcd applies it.</remarks>
internal sealed class V2Quota(V2Store store, MvccReader v3, MemoryBudget memory, ClusterMembership membership, ILogger logger)
{
    private long _reservedBytes;
    private int _hasLogged;

    public long Bytes => store.MemoryBytes;

    public long BytesMax => (memory with { IsAlone = membership.IsAlone }).V2BytesMax(v3.ReadSize().MemoryBytes);

    /// <summary>Whether deletions are urgent.</summary>
    public bool IsNearlyFull => Bytes > BytesMax / 10 * 9;

    /// <summary>Reserves memory for a command, together with all others in flight. Returns why it does not fit, or null.</summary>
    /// <param name="command">The command.</param>
    /// <param name="bytes">What to <see cref="Release"/> when the proposal has ended.</param>
    public ProposalResult.Failed? Reserve(V2Command command, out long bytes)
    {
        bytes = 0;
        if (command.Method is not (V2Method.Put or V2Method.Post) || !IsClientData(command))
        {
            return null;
        }

        var cost = NodeSize.OfNewKey(command.Path, command.Value);
        if (Interlocked.Add(ref _reservedBytes, cost) + Bytes <= BytesMax)
        {
            bytes = cost;
            return null;
        }

        Release(cost);
        if (AddsNothing(command))
        {
            return null;
        }

        var reason = $"the v2 keys take {MemoryBudget.ToMiB(Bytes)} MiB, and this write would exceed their {MemoryBudget.ToMiB(BytesMax)} "
            + "MiB of this member's memory; delete keys, or give the members more memory";
        if (Interlocked.Exchange(ref _hasLogged, 1) == 0)
        {
            MemberLog.V2KeysFull(logger, reason);
        }

        return new ProposalResult.Failed($"etcdserver: no space: {reason}") { IsRefusal = true };
    }

    public void Release(long bytes) => Interlocked.Add(ref _reservedBytes, -bytes);

    /// <summary>Whether a command writes a key, a user or a role. The cluster's records and the auth switch are never refused.</summary>
    private static bool IsClientData(V2Command command) =>
        command.Path.IsWithin(KeySpaces.Client) || (command.Path.IsWithin(KeySpaces.Auth) && command.Path.Depth > 2);

    /// <summary>Whether a command only renews a key, or replaces its value by one that is no larger. Locks and leaders need that.</summary>
    private bool AddsNothing(V2Command command) => command.Method == V2Method.Put
        && store.Peek(command.Path) is { } node
        && NodeSize.OfText(command.Value) <= NodeSize.OfText(node.Value)
        && (command.ExpirationNs == 0 || node.ExpirationNs != 0);
}
