using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Entries;
using Netcd.Server.Logging;
using Netcd.Store.V2;

namespace Netcd.Server.Compatibility.Proposing;

/// <summary>
/// Logs when v2 data blocks a rollback to etcd, and when that ends. As leader, unblocks it once v2 is out of use. Driver thread only.
/// </summary>
/// <param name="node">The Raft node.</param>
/// <param name="store">The v2 store.</param>
/// <param name="gate">Knows whether a v2 entry may be proposed.</param>
/// <param name="isBarrierSaved">Whether a snapshot covers every entry that an etcd must not replay.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Logs for the operator.</param>
internal sealed class RollbackKeeper(
    RaftNode node, V2StoreReader store, V2Gate gate, Func<bool> isBarrierSaved, TimeProvider time, ILogger logger)
{
    /// <summary>Unblocking costs a snapshot on every member, so a store that is empty for a moment stays in use.</summary>
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(10);

    private bool _hasLoggedClosure;
    private (ulong Index, long Since)? _idle;

    /// <summary>Call it on each tick.</summary>
    public void Tick()
    {
        Log();
        if (node.Role != RaftRole.Leader || !V2Rollback.IsRecorded(store) || V2Rollback.HasData(store))
        {
            _idle = null;
        }
        else if (_idle is not { } idle || idle.Index != store.CurrentIndex)
        {
            _idle = (store.CurrentIndex, time.GetTimestamp());
        }
        else if (time.GetElapsedTime(idle.Since) >= IdleTime && gate.Refusal is null)
        {
            _idle = null;
            node.Propose(V2CommandCodec.Encode(new V2Command { Method = V2Method.Delete, Path = V2Rollback.Key }));
        }
    }

    private void Log()
    {
        if (!_hasLoggedClosure && gate.IsWayBackClosed)
        {
            _hasLoggedClosure = true;
            MemberLog.WayBackClosed(logger, V2Rollback.HowToOpen);
        }
        else if (_hasLoggedClosure && !V2Rollback.IsClosed(store) && isBarrierSaved())
        {
            _hasLoggedClosure = false;
            MemberLog.WayBackOpen(logger);
        }
    }
}
