using System.Text.Json;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Recovery;
using Netcd.Ctl.Tools.Undo;
using Netcd.Ctl.Tools.Undo.Sources;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>The commands for a continuous backup, besides <c>restore</c>.</summary>
internal static class ArchiveCommands
{
    private static readonly CommandFlag Api = new(FlagKind.Text, "api", "the API of the keys: v3 or v2", "v3") { Choices = ["v2", "v3"] };

    private static readonly CommandFlag Snapshot =
        new(FlagKind.Text, "snapshot", "read this `file` from snapshot save; without it and --backup-url, the cluster's old revisions");

    private static readonly CommandFlag SkipHashCheck =
        new(FlagKind.Switch, "skip-hash-check", "do not verify the checksum of --snapshot, which a copy of member/snap/db lacks");

    public static Command Group { get; } = new("archive", "inspect a continuous backup, or list past changes of keys")
    {
        IsEtcdctlCommand = false,
        Subcommands =
        [
            new("list", "list the points in time that can be restored")
            {
                Arguments = " ",
                IsEtcdctlCommand = false,
                Flags = ArchiveFlags.Source,
                Run = static call => ArchiveSession.RunAsync(call, session => ForEachHistory(call, session, List)),
            },
            new("verify", "restore everything to a temporary file, and compare it with the cluster's hashes")
            {
                Arguments = " ",
                IsEtcdctlCommand = false,
                Flags = ArchiveFlags.Source,
                Run = static call => ArchiveSession.RunAsync(call, session => ForEachHistory(call, session, Verify)),
            },
            new("changes", "list the changes of the keys with a prefix; a continuous backup adds their times and users")
            {
                Arguments = "<prefix>",
                IsEtcdctlCommand = false,
                Flags =
                [
                    .. ArchiveFlags.Source,
                    Snapshot,
                    SkipHashCheck,
                    Api,
                    new(FlagKind.Text, "namespace", "list the objects of this Kubernetes namespace, by kind and name"),
                    new(FlagKind.Text, "since", "the start: a time such as 2026-03-01T12:00:00Z, or 10m for ten minutes ago"),
                    new(FlagKind.Text, "until", "the end, in the same form"),
                ],
                Run = ChangesCommand.RunAsync,
            },
            new("dismiss", "stop warning that the cluster lacks the writes of the timeline --history; deletes nothing")
            {
                Arguments = " ",
                IsEtcdctlCommand = false,
                Flags = ArchiveFlags.Source,
                Run = static call => ArchiveSession.RunAsync(call, session => Task.FromResult(Dismiss(call, session))),
            },
        ],
    };

    public static Command Undo { get; } = new("undo", "put keys back from a continuous backup, a snapshot file or old revisions")
    {
        Arguments = "<prefix>",
        Description = "Keys that were created later are deleted. A key that changes while the command runs is left alone. "
            + "So is a key that is attached to another live lease, unless it had no lease then, or with --exact or --allow-conflicts. "
            + "With --namespace, the prefix is that of the Kubernetes API server, and nothing is deleted or overwritten.",
        IsEtcdctlCommand = false,
        Flags =
        [
            .. ArchiveFlags.Source, Snapshot, SkipHashCheck, .. ArchiveFlags.PointInTime, Api,
            new(FlagKind.Switch, "dry-run, n", "show what would change, and change nothing"),
            new(FlagKind.Switch, "exact", "the argument is one key, not a prefix"),
            new(FlagKind.Text, "namespace", "put back only the missing objects of this Kubernetes namespace; needs no point in time"),
            new(FlagKind.List, "only", "with --namespace, put back only this object, such as `deployment/web`, and what it owns"),
            new(
                FlagKind.Switch, "allow-conflicts",
                "also put back a Kubernetes object that fails a check, such as a port in use, and keys that another lease holds"),
            new(FlagKind.Switch, "yes", "do not ask before Kubernetes objects are rewound without --namespace"),
            new(FlagKind.Switch, "other-cluster", "write into a cluster that the backup or the snapshot does not come from"),
            new(FlagKind.Switch, "ignore-quota", "begin even if a quota may stop it halfway"),
        ],
        Run = UndoCommand.RunAsync,
    };

    public static bool IsV2(Invocation call) => call.Flags.Text("api").ToLowerInvariant() switch
    {
        "v2" or "2" => true,
        "v3" or "3" => false,
        var other => throw ArchiveFlags.Error($"--api is v2 or v3, not {other}"),
    };

    public static void RequireSourceOfApi(Invocation call)
    {
        if (!UndoSource.NamesBackup(call) && IsV2(call))
        {
            throw ArchiveFlags.Error("--backup-url is missing: only a continuous backup has old v2 keys");
        }

        if (call.Flags.Switch("skip-hash-check") && !call.Flags.IsGiven("snapshot"))
        {
            throw ArchiveFlags.Error("--skip-hash-check needs --snapshot");
        }
    }

    public static void WritePoint(Utf8JsonWriter json, ArchivePoint point)
    {
        json.WriteString("time", point.TimeText);
        json.WriteNumber("revision", point.Revision);
        json.WriteNumber("v2Index", point.V2Index);
    }

    /// <summary>A timeline that cannot be used does not hide the others.</summary>
    private static Task<int> ForEachHistory(
        Invocation call, ArchiveSession session, Action<Invocation, ArchiveSession, IReadOnlyList<ArchiveSpan>> run)
    {
        var exitCode = ExitCode.Success;
        foreach (var timeline in session.Timelines)
        {
            try
            {
                if (session.Store.ListClearBases(timeline) is [_, ..] clear)
                {
                    var names = string.Join(" or ", clear.Select(static name => name.Chain).Distinct());
                    call.Console.Errors.WriteLine(
                        $"Warning: history {timeline.Key} has a part that is not encrypted: the objects with {names} in their names. "
                            + "Without --backup-key-file, this command shows it.");
                }

                run(call, session, ArchiveSpan.Read(session.Store, timeline, fault => Report(timeline.Key, fault)));
            }
            catch (Exception problem) when (problem is ArchiveException || (problem is not IOException && DataCopy.IsDataError(problem)))
            {
                Report(timeline.Key, problem.Message);
            }
        }

        return Task.FromResult(exitCode);

        void Report(string timeline, string fault)
        {
            session.EndProgress();
            call.Console.Errors.WriteLine($"Error:  history {timeline}: {fault}");
            exitCode = ExitCode.ClusterNotHealthy;
        }
    }

    private static int Dismiss(Invocation call, ArchiveSession session)
    {
        var timeline = call.Flags.Text("history").Length > 0
            ? session.Timelines[0].Key
            : throw ArchiveFlags.Error("--history is missing: it names the timeline whose writes nobody needs");
        new LeftTimelines(session.Store).Dismiss(timeline);
        ResultPrinter.Print(
            call, $"Dismissed history {timeline}. It can still be restored.", json => json.WriteString("history", timeline));
        return ExitCode.Success;
    }

    private static void List(Invocation call, ArchiveSession session, IReadOnlyList<ArchiveSpan> timeline)
    {
        foreach (var span in timeline)
        {
            Print(call, timeline, span, Pluralizer.Of(span.Bases.Count, "base", "bases"));
        }
    }

    private static void Verify(Invocation call, ArchiveSession session, IReadOnlyList<ArchiveSpan> timeline)
    {
        foreach (var span in timeline)
        {
            var writes = ArchiveReplay.Verify(session.Store, span, ArchiveSession.ScratchFolder, session.ShowProgress);
            session.EndProgress();
            Print(
                call, timeline, span,
                $"{Pluralizer.Of(span.Bases.Count, "base", "bases")} and {Pluralizer.Of(writes, "write", "writes")} restore as recorded");
        }
    }

    private static void Print(Invocation call, IReadOnlyList<ArchiveSpan> timeline, ArchiveSpan span, string result)
    {
        var (chain, isAfterGap) = (span.Chain, !ReferenceEquals(span, timeline[0]));
        var line = $"history {chain.TimelineId} of cluster {chain.Cluster:x}{(isAfterGap ? ", after a gap" : "")}: "
            + $"from {span.First} to {span.Last}; {result}";
        ResultPrinter.Print(call, line, json =>
        {
            json.WriteString("history", chain.TimelineId);
            json.WriteString("cluster", $"{chain.Cluster:x}");
            json.WriteBoolean("isAfterGap", isAfterGap);
            json.WriteNumber("bases", span.Bases.Count);
            foreach (var (name, point) in new[] { ("from", span.First), ("to", span.Last) })
            {
                json.WriteStartObject(name);
                WritePoint(json, point);
                json.WriteEndObject();
            }
        });
    }
}
