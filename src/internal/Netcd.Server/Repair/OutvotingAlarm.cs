using Netcd.Disk;
using Netcd.Mvcc;
using Netcd.Mvcc.Alarms;
using Netcd.Raft;
using Netcd.Server.Storage;

namespace Netcd.Server.Repair;

/// <summary>Turns a CORRUPT alarm that names this member into damage, once per alarm. Driver only.</summary>
/// <remarks>A corruption check names a member only if a majority agrees on other keys. The alarm stays for the operator.</remarks>
internal sealed class OutvotingAlarm(MemberId self, DataDirectory directory, WalQueue wal, MvccStore store, DamageReports reports)
{
    private readonly Damage _damage = new(DamagedPart.Backend, directory.BackendPath, Offset: null, "the CORRUPT alarm names this member");
    private bool _isHandled = directory.Markers.IsAlarmHandled;

    /// <summary>Whether an alarm names this member or no member, and the state is still the one that it is about.</summary>
    public bool CastsDoubt => Names(MemberId.None) || (Names(self) && !_isHandled);

    public void Tick(bool canRepair)
    {
        if (!Names(self))
        {
            SetHandled(isHandled: false);
            reports.Forget(_damage);
        }
        else if (canRepair && !_isHandled)
        {
            reports.Report(_damage);
        }
    }

    /// <summary>The state is now another member's.</summary>
    public void OnSnapshotInstalled() => SetHandled(Names(self));

    private void SetHandled(bool isHandled)
    {
        if (isHandled == _isHandled)
        {
            return;
        }

        _isHandled = isHandled;
        _ = wal.RunAsync(() => directory.Markers.IsAlarmHandled = isHandled); // The queue keeps the changes in order.
    }

    private bool Names(MemberId member) => store.Alarms.List(AlarmKind.Corrupt).Contains(new Alarm(member.Value, AlarmKind.Corrupt));
}
