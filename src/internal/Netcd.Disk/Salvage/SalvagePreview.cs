using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Raft;

namespace Netcd.Disk.Salvage;

/// <summary>What a salvage would keep of a data directory.</summary>
/// <param name="Log">The log, with an empty entry for each that is lost.</param>
/// <param name="IsDamaged">Whether the member cannot start without a repair or a salvage.</param>
/// <param name="LosesState">Whether <c>db</c> has lost something that the log does not bring back, which may be of any age.</param>
/// <param name="Losses">All that would be dropped.</param>
public sealed record SalvagePreview(RecoveredState Log, bool IsDamaged, bool LosesState, IReadOnlyList<SalvageLoss> Losses)
{
    /// <summary>Reads the whole directory, and neither locks nor changes it. Returns null if no log can be made.</summary>
    public static SalvagePreview? Read(IFileSystem fileSystem, DataDirectoryOptions options, Func<MemberId, ClusterId> clusterOf)
    {
        var files = new DirectoryBeforeRepair(fileSystem, options);
        var path = new DirectoryReader(files, options).Backend;
        using var file = files.FileExists(path) ? files.Open(path, FileOpenMode.Observe) : null;
        var (log, wal, backend, _, losses) = DirectorySalvage.Plan(files, options, file, clusterOf);
        var isDamaged = files.HasUnfinishedRepair || wal is not null || backend is not null;
        return log is null ? null : new SalvagePreview(log, isDamaged, LosesState: backend is { Losses.Count: > 0 }, losses);
    }
}
