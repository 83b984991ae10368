using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Disk.Repair;
using Netcd.Raft;

namespace Netcd.Disk.Salvage;

/// <summary>What a salvage would keep of a data directory.</summary>
/// <param name="Files">The side of an unfinished repair that has more.</param>
/// <param name="Log">The log, with an empty entry for each that is lost; null if none can be made.</param>
/// <param name="Backend">Where <c>db</c> is now.</param>
/// <param name="BackendIndex">The last entry that <c>db</c> includes.</param>
/// <param name="Losses">All that would be dropped.</param>
public sealed record SalvagePreview(
    DirectoryWithoutRepair Files, RecoveredState? Log, string Backend, ulong BackendIndex, IReadOnlyList<SalvageLoss> Losses)
{
    /// <summary>Whether the member cannot start without a repair or a salvage.</summary>
    public bool IsDamaged { get; init; }

    /// <summary>What <c>db</c> has lost and the log does not bring back, which may be of any age. Null if it needs no salvage.</summary>
    public IReadOnlyList<SalvageLoss>? BackendLosses { get; init; }

    /// <inheritdoc cref="DirectoryStartup.ListBackendMembers"/>
    public IReadOnlyList<MemberId> BackendMembers { get; init; } = [];

    /// <summary>Reads the whole directory, and neither locks nor changes it.</summary>
    public static SalvagePreview Read(IFileSystem fileSystem, DataDirectoryOptions options, Func<MemberId, ClusterId> clusterOf)
    {
        var old = ReadSide(keepsFetched: false);
        return new RepairFiles(fileSystem, options).ReadNote() is { Stage: RepairStage.FetchLog }
            && Damage.UnlessFound(() => ReadSide(keepsFetched: true)) is { Log: { } log, Losses: [] } fetched
            && (log.LastIndex > (old.Log?.LastIndex ?? old.BackendIndex) || log.State.Commit > old.Log?.State.Commit)
            ? fetched
            : old;

        SalvagePreview ReadSide(bool keepsFetched)
        {
            var files = new DirectoryWithoutRepair(fileSystem, options, keepsFetched);
            var path = new DirectoryReader(files, options).Backend;
            using var file = files.FileExists(path) ? files.Open(path, FileOpenMode.Observe) : null;
            if (file is not null && !new DirectoryReader(files, options).HasLog
                && DirectorySalvage.FindIndexIfIntact(files, file) is { } index)
            {
                return new SalvagePreview(files, Log: null, file.Path, index, Losses: []) { IsDamaged = true };
            }

            var plan = DirectorySalvage.Plan(files, options, file, clusterOf);
            return new SalvagePreview(files, plan.Log, file?.Path ?? path, plan.Index, plan.Losses)
            {
                IsDamaged = files.HasUnfinishedRepair || plan.Wal is not null || plan.Backend is not null || plan.LaterSnapshots.Count > 0,
                BackendLosses = plan.Backend?.Losses,
                BackendMembers = file is null ? [] : Damage.UnlessFound(() => ListMembers(new BoltReader(file))) ?? [],
            };
        }

        static List<MemberId> ListMembers(BoltReader commit) =>
            BackendSummary.Read(commit) is { IsCheckpoint: true, IsFromEtcd: false } ? DamagedBackend.ReadMembers(commit) : [];
    }
}
