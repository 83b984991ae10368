using Netcd.Disk;
using Netcd.Disk.Salvage;
using Netcd.Raft.Log;
using Netcd.Server.Backup;

namespace Netcd.Server.Startup;

/// <summary>Turns a log into a snapshot without a member, for a salvage.</summary>
public static class LogFolding
{
    /// <param name="log">A snapshot, or at least one entry. All are committed.</param>
    /// <param name="now">The time, for the TTLs shown in the event history.</param>
    public static SalvageSnapshot Fold(RecoveredState log, DateTimeOffset now)
    {
        var view = StoredMembership.Of(log).View;
        var members = view.Members.Values.OrderBy(static member => member.Id).ToLookup(static member => member.IsLearner);
        var metadata = new SnapshotMetadata
        {
            Id = log.Entries is [.., var last] ? last.Id : log.Snapshot!.Id, // See above.
            Voters = [.. members[false].Select(static member => member.Id)],
            Learners = [.. members[true].Select(static member => member.Id)],
        };
        var store = LogReplay.RunV2(log, (now - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick);
        return new SalvageSnapshot(metadata, view.Features.StoresRaftState, store.Freeze().WriteTo);
    }
}
