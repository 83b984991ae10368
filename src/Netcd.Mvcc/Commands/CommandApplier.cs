namespace Netcd.Mvcc.Commands;

/// <summary>Carries out what the log says, as etcd 3.4 does. Driver thread only.</summary>
/// <param name="store">The keys.</param>
/// <param name="leaseTtlSecondsMin">What a lease gets at least. It follows from the election time-out, which all members share.</param>
public sealed class CommandApplier(RevisionStore store, long leaseTtlSecondsMin)
{
    /// <param name="command">A committed command.</param>
    /// <param name="hasWaiter">Whether a client of this member waits for the result.</param>
    public KeyResult Apply(LogCommand command, bool hasWaiter = true)
    {
        switch (command)
        {
            case LogCommand.Keys keys:
                return store.Apply(keys.Request, hasWaiter);
            case LogCommand.Compaction compaction:
                return store.Compact(compaction.Revision);
            case LogCommand.Grant grant:
                return store.Grant(grant.Lease, Math.Max(grant.TtlSeconds, leaseTtlSecondsMin));
            case LogCommand.Revocation revocation:
                return store.Revoke(revocation.Lease);
            case LogCommand.Checkpoint checkpoint:
                foreach (var (lease, remainingTtlSeconds) in checkpoint.Leases)
                {
                    store.Checkpoint(lease, remainingTtlSeconds);
                }

                return new KeyResult.Done(store.CurrentRevision);
            case LogCommand.OfAlarm { Action: AlarmAction.Get, Alarm: var alarm }:
                return new KeyResult.Alarms(store.Alarms.List(alarm.Kind));
            case LogCommand.OfAlarm { Action: AlarmAction.Raise, Alarm: var alarm }:
                return new KeyResult.Alarms(store.Raise(alarm) ? [alarm] : []);
            case LogCommand.OfAlarm { Action: AlarmAction.End, Alarm: var alarm }:
                return new KeyResult.Alarms(store.End(alarm) ? [alarm] : []);
            case LogCommand.Malformed:
                return new KeyResult.Done(store.CurrentRevision);
            default:
                return new KeyResult.Alarms([]); // An action that etcd does not know, either.
        }
    }
}
