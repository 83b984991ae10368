namespace Netcd.Mvcc.Commands;

/// <summary>Applies v3 commands from the Raft log to the store, as etcd 3.4 does. Driver thread only.</summary>
/// <param name="store">The MVCC store.</param>
/// <param name="leaseTtlSecondsMin">The minimum lease TTL. It is derived from the election timeout, which all members share.</param>
public sealed class MvccCommandApplier(MvccStore store, long leaseTtlSecondsMin)
{
    /// <param name="command">A committed command.</param>
    /// <param name="hasWaiter">Whether a client of this member waits for the result.</param>
    public V3Result Apply(V3Command command, bool hasWaiter = true)
    {
        switch (command)
        {
            case V3Command.Keys keys:
                return store.Apply(keys.Request, hasWaiter);
            case V3Command.Compaction compaction:
                return store.Compact(compaction.Revision);
            case V3Command.Grant grant:
                return store.Grant(grant.Lease, Math.Max(grant.TtlSeconds, leaseTtlSecondsMin));
            case V3Command.Revocation revocation:
                return store.Revoke(revocation.Lease);
            case V3Command.Checkpoint checkpoint:
                foreach (var (lease, remainingTtlSeconds) in checkpoint.Leases)
                {
                    store.Checkpoint(lease, remainingTtlSeconds);
                }

                return new V3Result.Done(store.CurrentRevision);
            case V3Command.AlarmCommand { Action: AlarmAction.Get, Alarm: var alarm }:
                return new V3Result.Alarms(store.Alarms.List(alarm.Kind));
            case V3Command.AlarmCommand { Action: AlarmAction.Activate, Alarm: var alarm }:
                return new V3Result.Alarms(store.ActivateAlarm(alarm) ? [alarm] : []);
            case V3Command.AlarmCommand { Action: AlarmAction.Deactivate, Alarm: var alarm }:
                return new V3Result.Alarms(store.DeactivateAlarm(alarm) ? [alarm] : []);
            case V3Command.Malformed:
                return new V3Result.Done(store.CurrentRevision);
            default:
                return new V3Result.Alarms([]); // etcd also ignores an unknown action.
        }
    }
}
