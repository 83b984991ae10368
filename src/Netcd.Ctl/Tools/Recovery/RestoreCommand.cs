using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Ctl.Tools.Archive;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;
using Netcd.Store.V2;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>The <c>restore</c> command: creates the data directories of a new cluster with the keys of an old one.</summary>
/// <remarks>
/// The members and the cluster get new IDs, so that no member of the old cluster, or of another restore, communicates with them.
/// </remarks>
internal static class RestoreCommand
{
    public static async Task<int> RunAsync(Invocation call)
    {
        var saved = SourceDirectory.Optional(call, "snapshot");
        var isFromArchive = IsFromArchive(call);
        if (SourceDirectory.Optional(call, "output-file") is { } file)
        {
            return await ArchiveRestore.ToFileAsync(call, file);
        }

        var source = saved is null && !isFromArchive ? SourceDirectory.Of(call) : null;
        var dialect = SourceDirectory.DialectOf(call);
        var members = MembersOf(call, dialect);
        var output = SourceDirectory.Optional(call, "output-dir")
            ?? throw CommandException.Error(ExitCode.BadArguments, "--output-dir is missing: where to create a directory for each member");
        var targets = members.Select(initialMember => new DataDirectoryOptions
        {
            Path = Path.Combine(output, initialMember.Name),
            PathFlag = "--output-dir",
            Dialect = dialect,
        }).ToArray();
        foreach (var target in targets)
        {
            RequireEmpty(target);
        }

        var bump = isFromArchive ? 0 : BumpOf(call);
        var cluster = new ClusterId(DataCopy.NewId());
        var isRecovery = call.Flags.Switch("recovery");
        var ignoresForce = isRecovery && members.Count > 1;
        V3Contents? contents = null;
        try
        {
            using var snapshot = saved is null ? null : OpenSnapshot(call, saved);
            var (emptyLog, withoutV3) = (SavedSnapshot.LogFor(members.Count), call.Flags.Switch("without-v3"));
            if (source is not null)
            {
                var markers = new BackupTimelineMarkers(SourceDirectory.Files, source);
                var reader = SourceDirectory.ReaderOf(call.Console, source);
                await V3Data.UseAsync(
                    reader, withoutV3,
                    (log, v3) => Write(log, v3, v2: null, markers.ParentOfCopy(log), [log.Metadata.Cluster, .. reader.RestoredFrom]));
            }
            else if (snapshot is not null)
            {
                snapshot.ReadWhileChecking(
                    snapshot.HasHash || !isRecovery ? static same => same.RequireValidHash() : null,
                    check => contents = Write(
                        emptyLog, snapshot.DataToRestore(), v2: null, parent: null, [snapshot.DeriveClusterId()], check));
            }
            else
            {
                await ArchiveRestore.RunAsync(call, new(output, IsForMember: !withoutV3), (replay, needed, parent, clusters) =>
                {
                    bump = needed;
                    Write(emptyLog, withoutV3 ? V3Data.None : replay.FreezeV3(), replay.V2Store, parent, clusters);
                });
            }
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            throw CommandException.Error(ExitCode.BadArguments, $"{problem.Message}\nNothing was changed.");
        }

        foreach (var (initialMember, target) in members.Zip(targets))
        {
            ResultPrinter.Print(call, $"{target.Path}: member {initialMember.Id} of cluster {cluster}", json =>
            {
                json.WriteString("directory", target.Path);
                json.WriteString("name", initialMember.Name);
                json.WriteString("member", $"{initialMember.Id}");
                json.WriteString("cluster", $"{cluster}");
                json.WriteTexts("peerURLs", initialMember.PeerUrls);
            });
        }

        if (!call.WantsJson)
        {
            PrintNextSteps(call, members, targets);

            // Scripts read the lines above from the end of the output, so the warning goes elsewhere.
            (bump > 0 ? call.Console.Output : call.Console.Errors).WriteLine(bump > 0
                ? $"Revisions and indexes are raised by {bump}, so every watcher has to list again."
                : "Revisions and indexes go back to those of the backup, and a watcher that is still running misses writes without an "
                    + "error. Restart all clients, or restore again without --bump-revision 0.");
            if (contents is not null)
            {
                call.Console.Output.WriteLine($"They have {contents}.");
                call.Console.Output.WriteLine($"{saved} has no keys of the v2 API; only \"netcdctl backup\" keeps those.");
            }
        }

        return ExitCode.Success;

        V3Contents? Write(
            RecoveredState content, V3Data v3, V2Store? v2, ParentTimeline? parent, ClusterId[] restoredFrom, Action? check = null)
        {
            if (!v3.IsEmpty && dialect == Dialect.Etcd23)
            {
                throw Error("etcd 2.3 has no v3 keys: add --without-v3 to do without them, or leave out --dialect 2.3");
            }

            V3Contents? counted = null;
            v3.UseRaised(dialect == Dialect.Etcd23 ? 0 : bump, output, raised =>
            {
                if (saved is null)
                {
                    WriteMembers(raised);
                }
                else
                {
                    counted = V3Contents.CountDuring(raised.Buckets, buckets => WriteMembers(raised with { Buckets = buckets }));
                }
            });
            return counted;

            void WriteMembers(V3Data raised)
            {
                var copy = new DataCopy(v2 ?? DataCopy.ReplayV2(content), content, members, dialect, raised, v2Bump: bump)
                {
                    Parent = parent,
                    RestoredFrom = restoredFrom,
                    IgnoresForce = ignoresForce,
                    RequireValidSource = check,
                };
                using var step = call.Console.Progress.Begin("writing the members");
                step.Passes = targets.Length > 1 ? targets.Length : null;
                copy.WriteTo(
                    [.. targets.Zip(members.Select(initialMember => new WalMetadata(initialMember.Id, cluster)))], static _ => { });
            }
        }
    }

    /// <summary>Refuses flags that would have no effect: the user would get another state than the one asked for.</summary>
    private static bool IsFromArchive(Invocation call)
    {
        if (!call.Flags.Has("data-dir") && !call.Flags.Has("snapshot"))
        {
            ArchiveFlags.ApplyVariables(call);
        }

        var isFromArchive = SourceDirectory.Optional(call, "backup-url") is not null;
        string[] others = !isFromArchive
            ? [.. ArchiveFlags.Source.Concat(ArchiveFlags.PointInTime).Select(flag => flag.Name), "kept", "output-file"]
            : call.Flags.IsGiven("output-file")
                ? ["data-dir", "wal-dir", "snapshot", "output-dir", "initial-cluster", "standby", "recovery", "without-v3", "dialect"]
            : ["data-dir", "wal-dir", "snapshot"];
        return others.FirstOrDefault(call.Flags.IsGiven) is not { } other ? isFromArchive
            : throw Error(!isFromArchive ? $"--{other} needs a value for --backup-url"
                : $"--{other} cannot be combined with {(call.Flags.IsGiven("output-file") ? "--output-file" : "--backup-url")}");
    }

    private static List<RestoredMember> MembersOf(Invocation call, Dialect dialect)
    {
        var members = InitialClusterFlag.Parse(call.Flags.Text("initial-cluster"));
        var standbys = call.Flags.Text("standby").Split(',', StringSplitOptions.RemoveEmptyEntries).ToHashSet();
        return !standbys.IsProperSubsetOf(members.Select(static member => member.Name))
            ? throw Error("--standby takes names of --initial-cluster, and one member must vote")
            : standbys.Count > 0 && dialect == Dialect.Etcd23 ? throw Error("etcd 2.3 has no learners, so --standby needs --dialect 3.4")
            : [.. members.Select(member => member with { IsStandby = standbys.Contains(member.Name) })];
    }

    /// <summary>A raised revision is always marked as compacted, so <c>--mark-compacted</c> can only contradict it.</summary>
    private static ulong BumpOf(Invocation call)
    {
        var bump = call.Flags.IsGiven("bump-revision") ? call.Flags.Unsigned("bump-revision") : RestoreBump.Margin;
        return call.Flags.IsGiven("mark-compacted") && bump > 0 != call.Flags.Switch("mark-compacted")
            ? throw Error("a raised revision is always marked as compacted, and no other is: leave out --mark-compacted")
            : bump <= long.MaxValue ? bump
            : throw Error($"--bump-revision {bump} leaves no revision for later writes");
    }

    private static void RequireEmpty(DataDirectoryOptions target)
    {
        if (!Directory.Exists(target.Path) || SourceDirectory.Files.List(target.Path).All(OfflineDataDirectory.AllowsRestore))
        {
            return;
        }

        var owner = new OfflineDataDirectory(SourceDirectory.Files, target).ReadIdentity() is { } identity
            ? $"holds member {identity.Member} of cluster {identity.Cluster}"
            : "is not empty";
        throw CommandException.Error(
            ExitCode.BadArguments,
            $"{target.Path} {owner}, and a restored member must not be mixed with it. Nothing was changed. Move it away, or "
                + $"choose another --output-dir.");
    }

    private static SavedSnapshot OpenSnapshot(Invocation call, string saved) =>
        SourceDirectory.Optional(call, "data-dir") is not null || call.Flags.Switch("without-v3")
            ? throw Error("--snapshot has only v3 keys, and cannot be combined with --data-dir or --without-v3")
            : SavedSnapshot.Open(saved, SourceDirectory.FilesFor(call.Console));

    private static CommandException Error(string reason) => CommandException.Usage($"{reason}. Nothing was changed");

    private static void PrintNextSteps(Invocation call, IReadOnlyList<RestoredMember> members, DataDirectoryOptions[] targets)
    {
        call.Console.Output.WriteLine(
            "A member with --config-file ignores the flags below: move its old data-dir away, and put the new directory at that path.");
        call.Console.Output.WriteLine("Each directory has its own WAL, so leave out --wal-dir.");
        call.Console.Output.WriteLine(
            "Bring each directory to the machine of its member, and start all of them, with the usual flags and:");
        foreach (var (initialMember, target) in members.Zip(targets))
        {
            call.Console.Output.WriteLine(
                $"  --name {initialMember.Name} --data-dir {target.Path} --listen-peer-urls {string.Join(',', initialMember.PeerUrls)}");
        }
    }
}
