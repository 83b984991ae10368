using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>The <c>undo</c> command: writes the keys of a moment into the running cluster, as new changes.</summary>
internal static class UndoCommand
{
    private const string Repeat = "The command can be repeated.\n";

    public static Task<int> RunAsync(Invocation call)
    {
        var prefix = call.Argument(index: 0, "a key or a prefix is required") is { Length: > 0 } text
            ? ArgumentBytes.Encode(text)
            : throw ArchiveFlags.Error("the prefix is empty. To put back all keys, use restore");
        var (moment, isV2) = (ArchiveFlags.MomentOf(call), ArchiveCommands.IsV2(call));
        return moment == new ArchiveMoment()
            ? throw ArchiveFlags.Error("give the moment with --at, --revision or --v2-index; \"netcdctl archive changes\" helps to find it")
            : ArchiveSession.RunAsync(call, async session =>
            {
                var span = moment.FindIn(session.ReadHistory());
                using var replay = session.Replay(span, moment, ArchiveSession.ScratchFolder);
                var (report, isAfterEnd) = (new UndoReport(call), moment.Time > span.Last.Time);
                try
                {
                    if (isV2)
                    {
                        using var cluster = await V2Session.OpenAsync(call);
                        var undo = new V2Undo(cluster.Client, moment.Time ?? replay.Point.Time, report);
                        if (isAfterEnd && await undo.ReadIndexAsync(prefix) > span.Last.V2Index)
                        {
                            throw BackupIsBehind(span);
                        }

                        await undo.RunAsync(replay.V2Store, prefix);
                    }
                    else
                    {
                        using var client = V3Clients.Open(call);
                        var undo = new V3Undo(client, replay.V3Store, report);
                        if (isAfterEnd && await undo.ReadRevisionAsync(prefix) > span.Last.Revision)
                        {
                            throw BackupIsBehind(span);
                        }

                        await undo.RunAsync(prefix, span.Chain.Cluster);
                    }
                }
                catch (NetcdV3Exception problem)
                {
                    throw ApiChoice.ErrorOf(problem, Repeat);
                }
                catch (NetcdException problem)
                {
                    throw new CommandException(ExitCode.ServerError, Repeat + FailureMessages.Describe(call, problem));
                }

                return report.Finish(replay.Point);
            });
    }

    /// <summary>The writes that the backup lacks may be older than the moment, and would be undone too.</summary>
    private static ArchiveException BackupIsBehind(ArchiveSpan span) => new(
        $"The backup ends at {span.Last}, and the cluster has later writes. Repeat the command when the backup has them. "
            + $"To undo them all, give --at {span.Last.TimeText}.");
}
