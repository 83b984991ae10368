using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Past;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Undo;

/// <summary>What every undo checks before it writes: that the source is this cluster's, has the point in time, and fits.</summary>
internal static class UndoChecks
{
    public static Task RequireOwnAsync(Invocation call, PastSource source, NetcdV3Client client, byte[] prefix, UndoReport report) =>
        call.Flags.Switch("other-cluster") ? Task.CompletedTask : source.RequireOwnAsync(client, prefix, report);

    public static void RefuseOtherCluster(UndoReport report, ArchiveSpan span) => report.Refuse(
        ExitCode.BadArguments,
        $"the backup is history {span.Chain.TimelineId} of cluster {span.Chain.Cluster:x}. The cluster at the endpoints does not write it, "
            + "and shows no sign of being restored from it. Check --endpoints and --backup-url. If both are meant, add --other-cluster.");

    public static async Task RequireRoomAsync(
        Invocation call, NetcdClient cluster, string prefix, UndoReport report, Func<UndoSpace, Task> addWrites)
    {
        if (!call.Flags.Switch("ignore-quota"))
        {
            var room = new UndoSpace(UndoFlags.IsV2(call));
            await room.ReadQuotasAsync(cluster, prefix, report);
            await addWrites(room);
            if (room.Shortage is { } shortage)
            {
                report.Refuse(
                    ExitCode.ServerError,
                    $"{shortage}. Delete keys and compact, or raise that quota. To write what fits, add --ignore-quota.");
            }
        }
    }

    public static async Task ChooseTimelineAsync(ArchiveSession session, NetcdClient cluster, UndoReport? report)
    {
        try
        {
            session.OwnTimeline = (await cluster.Statistics.GetNetcdInfoAsync())?.BackupHistory;
            if (session.Kept is null && session.Timelines.Count > 1 && session.OwnTimeline is { } own)
            {
                report?.Note($"This cluster writes timeline {own}. For another timeline, give --history.");
            }
        }
        catch (NetcdException)
        {
            // The port serves only gRPC, so the user is asked for --history.
        }
    }

    /// <summary>The writes that the backup lacks may be older than the point in time, and would be undone too.</summary>
    public static ArchiveSpan FindSpan(ArchiveSession session, PointInTime pointInTime, Func<ArchivePoint, bool> hasWritesAfter) =>
        pointInTime.FindIn(session.ReadHistory()) is var span && pointInTime.Time > span.Last.Time && hasWritesAfter(span.Last)
            ? throw new ArchiveException(
                $"The backup ends at {span.Last}, and the cluster has later writes. Repeat the command when the backup has them. "
                    + $"To undo them all, give --at {span.Last.TimeText}.")
            : span;
}
