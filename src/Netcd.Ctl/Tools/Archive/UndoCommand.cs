using System.Text;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Server.Backup.Archive;
using Netcd.Store.V2;
using Netcd.Store.V2.Tree;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>The <c>undo</c> command: writes the keys of a point in time into the running cluster, as new changes.</summary>
/// <remarks>It reads the cluster before the backup, since a replay may take minutes. What changes from then on is left alone.</remarks>
internal static class UndoCommand
{
    private const string Repeat = "The command can be repeated.\n";

    public static Task<int> RunAsync(Invocation call)
    {
        var prefix = call.Argument(index: 0, "a key or a prefix is required") is { Length: > 0 } text
            ? ArgumentBytes.Encode(text)
            : throw ArchiveFlags.Error("the prefix is empty. To put back all keys, use restore");
        var (pointInTime, isV2) = (ArchiveFlags.PointInTimeOf(call), ArchiveCommands.IsV2(call));
        return pointInTime == new PointInTime()
            ? throw ArchiveFlags.Error("give the moment with --at, --revision or --v2-index; \"netcdctl archive changes\" helps to find it")
            : ArchiveSession.RunAsync(call, async session =>
            {
                try
                {
                    return await (isV2 ? RunV2Async(call, session, pointInTime, prefix) : RunV3Async(call, session, pointInTime, prefix));
                }
                catch (NetcdV3Exception problem)
                {
                    throw ApiChoice.ErrorOf(problem, Repeat);
                }
                catch (NetcdException problem)
                {
                    throw new CommandException(ExitCode.ServerError, Repeat + FailureMessages.Describe(call, problem));
                }
            });
    }

    private static async Task<int> RunV2Async(Invocation call, ArchiveSession session, PointInTime pointInTime, byte[] prefix)
    {
        using var cluster = await V2Session.OpenAsync(call);
        var report = new UndoReport(call);
        var undo = new V2Undo(cluster.Client, prefix, report);
        var index = await undo.ReadStartAsync();
        await ChooseTimelineAsync(session, cluster.Client, report);
        var span = FindSpan(session, pointInTime, end => index > end.V2Index);
        var (point, wanted, root) = ReadV2(session, span, pointInTime, prefix);
        if (!call.Flags.Switch("other-cluster")
            && !await UndoOrigin.IsOwnV2Async(session, span, (root, point.V2Index), cluster.Options, (undo.TopKey, index))
            && !await SharesV3KeysAsync(call, session, span, pointInTime, prefix))
        {
            RefuseOtherCluster(report, span);
        }

        var latest = ReadLatestV2(session, prefix, report);
        await RunIfItFitsAsync(
            call, cluster.Client, $"{undo.TopKey.TrimEnd('/')}/", report,
            () => undo.RunAsync(wanted, latest, pointInTime.Time ?? point.Time));
        return report.Finish(point);
    }

    /// <summary>A cluster that was restored from a snapshot file has no v2 keys to compare.</summary>
    private static async Task<bool> SharesV3KeysAsync(
        Invocation call, ArchiveSession session, ArchiveSpan span, PointInTime pointInTime, byte[] prefix)
    {
        try
        {
            using var client = V3Clients.Open(V2Session.OptionsOf(call));
            using var replay = span.Last.Revision > 1 ? session.Replay(span, pointInTime, ArchiveSession.ScratchFolder) : null;
            return replay is not null && await UndoOrigin.IsOwnV3Async(session, span, replay.V3Store, client, prefix);
        }
        catch (NetcdV3Exception)
        {
            return false; // It serves no v3, or not to this user.
        }
    }

    private static (ArchivePoint Point, StoreNode? Node, StoreNode? Root) ReadV2(
        ArchiveSession session, ArchiveSpan span, PointInTime pointInTime, byte[] key)
    {
        using var replay = session.Replay(span, pointInTime, ArchiveSession.ScratchFolder);
        return (replay.Point, replay.V2Store.Peek(V2Undo.PathOf(key)), replay.V2Store.Peek(KeySpaces.Client));
    }

    /// <summary>The cluster lists no hidden keys, so their names come from the end of the backup.</summary>
    private static StoreNode? ReadLatestV2(ArchiveSession session, byte[] key, UndoReport report)
    {
        try
        {
            return ReadV2(session, session.ReadHistory()[^1], new PointInTime(), key).Node;
        }
        catch (ArchiveException damage)
        {
            report.Note($"Hidden keys that were created after the moment are left alone. {damage.Message}");
            return null;
        }
    }

    private static async Task<int> RunV3Async(Invocation call, ArchiveSession session, PointInTime pointInTime, byte[] prefix)
    {
        var options = V2Session.OptionsOf(call);
        using var client = V3Clients.Open(options);
        var report = new UndoReport(call);
        var undo = new V3Undo(client, prefix, report, call.Clock);
        var revision = await undo.ReadStartAsync();
        using var guest = V3Clients.OpenV2AsGuest(client);
        await ChooseTimelineAsync(session, guest, report);
        var span = FindSpan(session, pointInTime, end => revision > end.Revision);
        using var replay = session.Replay(span, pointInTime, ArchiveSession.ScratchFolder);
        if (!call.Flags.Switch("other-cluster") && !await UndoOrigin.IsOwnV3Async(session, span, replay.V3Store, client, prefix))
        {
            RefuseOtherCluster(report, span);
        }

        using var user = new NetcdClient(options);
        await RunIfItFitsAsync(call, user, Encoding.UTF8.GetString(prefix), report, () => undo.RunAsync(replay.V3Store));
        return report.Finish(replay.Point);
    }

    private static void RefuseOtherCluster(UndoReport report, ArchiveSpan span) => report.Refuse(
        ExitCode.BadArguments,
        $"the backup is history {span.Chain.TimelineId} of cluster {span.Chain.Cluster:x}. The cluster at the endpoints does not write it, "
            + "and shows no sign of being restored from it. Check --endpoints and --backup-url. If both are meant, add --other-cluster.");

    private static async Task RunIfItFitsAsync(Invocation call, NetcdClient cluster, string prefix, UndoReport report, Func<Task> undo)
    {
        if (!call.Flags.Switch("ignore-quota"))
        {
            var room = new UndoRoom(ArchiveCommands.IsV2(call));
            await room.ReadQuotasAsync(cluster, prefix, report);
            await report.RehearseAsync(room, undo);
            if (room.Shortage is { } shortage)
            {
                report.Refuse(
                    ExitCode.ServerError,
                    $"{shortage}. Delete keys and compact, or raise that quota. To write what fits, add --ignore-quota.");
            }
        }

        await undo();
    }

    private static async Task ChooseTimelineAsync(ArchiveSession session, NetcdClient cluster, UndoReport report)
    {
        try
        {
            session.OwnTimeline = (await cluster.Statistics.GetNetcdInfoAsync())?.BackupHistory;
            if (session.Timelines.Count > 1 && session.OwnTimeline is { } own)
            {
                report.Note($"This cluster writes history {own}. For another, give --history.");
            }
        }
        catch (NetcdException)
        {
            // The port serves only gRPC, so the user is asked for --history.
        }
    }

    /// <summary>The writes that the backup lacks may be older than the point in time, and would be undone too.</summary>
    private static ArchiveSpan FindSpan(ArchiveSession session, PointInTime pointInTime, Func<ArchivePoint, bool> hasWritesAfter) =>
        pointInTime.FindIn(session.ReadHistory()) is var span && pointInTime.Time > span.Last.Time && hasWritesAfter(span.Last)
            ? throw new ArchiveException(
                $"The backup ends at {span.Last}, and the cluster has later writes. Repeat the command when the backup has them. "
                    + $"To undo them all, give --at {span.Last.TimeText}.")
            : span;
}
