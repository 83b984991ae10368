using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Raft;

namespace Netcd.Ctl.Recovery;

/// <summary>The <c>restore</c> command: creates the data directories of a new cluster with the keys of an old one.</summary>
/// <remarks>
/// The members and the cluster get new IDs, so that no member of the old cluster, or of another restore, communicates with them.
/// </remarks>
internal static class RestoreCommand
{
    public static Task<int> RunAsync(Invocation call)
    {
        var saved = SourceDirectory.Optional(call, "snapshot");
        var source = saved is null ? SourceDirectory.Of(call) : null;
        var dialect = SourceDirectory.DialectOf(call);
        var members = RestoredMember.Parse(call.Flags.Text("initial-cluster"));
        var output = SourceDirectory.Optional(call, "output-dir")
            ?? throw new CommandException(
                ExitCode.BadArguments, "Error:  --output-dir is missing: where to create a directory for each member");
        var targets = members.Select(founder => new DataDirectoryOptions
        {
            Path = Path.Combine(output, founder.Name),
            PathFlag = "--output-dir",
            Dialect = dialect,
        }).ToArray();
        foreach (var target in targets)
        {
            RequireEmpty(target);
        }

        var hasStartedWriting = false;
        try
        {
            using var snapshot = saved is null ? null : OpenSnapshot(call, saved);
            var (content, found) = source is null ? (SavedSnapshot.LogFor(members.Count), null) : Read(call, source);
            using var revisions = found;
            snapshot?.RequireValidHash();
            var buckets = snapshot?.BucketsToRestore() ?? revisions?.Buckets ?? [];
            var contents = snapshot is null ? null : V3Contents.Read(buckets);
            var v3Start = revisions is null ? null : V3Entries.FindStart(content, revisions);
            if ((v3Start is not null || snapshot is not null) && dialect == Dialect.Etcd23)
            {
                throw Error("etcd 2.3 has no v3 keys: add --without-v3 to do without them, or leave out --dialect 2.3");
            }

            var cluster = new ClusterId(DataCopy.NewId());
            var copy = new DataCopy(content, members, dialect, v3Start) { V3Buckets = buckets };
            hasStartedWriting = true;
            foreach (var (founder, target) in members.Zip(targets))
            {
                copy.WriteTo(target, new WalMetadata(founder.Id, cluster), call.Console);
                ResultPrinter.Print(call, $"{target.Path}: member {founder.Id} of cluster {cluster}", json =>
                {
                    json.WriteString("directory", target.Path);
                    json.WriteString("name", founder.Name);
                    json.WriteString("member", $"{founder.Id}");
                    json.WriteString("cluster", $"{cluster}");
                    json.WriteTexts("peerURLs", founder.PeerUrls);
                });
            }

            if (!call.WantsJson)
            {
                PrintNextSteps(call, members, targets);
                if (saved is not null)
                {
                    call.Console.Output.WriteLine($"They have {contents}.");
                    call.Console.Output.WriteLine($"{saved} has no keys of the v2 API; only \"netcdctl backup\" keeps those.");
                }
            }

            return Task.FromResult(ExitCode.Success);
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            throw new CommandException(
                ExitCode.BadArguments,
                $"Error:  {problem.Message}\n"
                    + (hasStartedWriting
                        ? "The new directories are not complete; remove them before the next try."
                        : "Nothing was changed."));
        }
    }

    private static void RequireEmpty(DataDirectoryOptions target)
    {
        if (!Directory.Exists(target.Path) || SourceDirectory.Files.List(target.Path).Count == 0)
        {
            return;
        }

        var owner = new OfflineDataDirectory(SourceDirectory.Files, target).ReadIdentity() is { } identity
            ? $"holds member {identity.Member} of cluster {identity.Cluster}"
            : "is not empty";
        throw new CommandException(
            ExitCode.BadArguments,
            $"Error:  {target.Path} {owner}, and a restored member must not be mixed with it. Nothing was changed. Move it away, or "
                + $"choose another --output-dir.");
    }

    private static SavedSnapshot OpenSnapshot(Invocation call, string saved) =>
        SourceDirectory.Optional(call, "data-dir") is not null || call.Flags.Switch("without-v3")
            ? throw Error("--snapshot has only v3 keys, and cannot be combined with --data-dir or --without-v3")
            : SavedSnapshot.Open(saved, call.Console);

    /// <summary>Reads the source directory. Fails rather than silently dropping v3 keys.</summary>
    private static (Disk.RecoveredState Content, StoredV3Data? Revisions) Read(Invocation call, DataDirectoryOptions source)
    {
        var reader = SourceDirectory.ReaderOf(call.Console, source);
        if (call.Flags.Switch("without-v3"))
        {
            return (reader.Read().Content, null);
        }

        var (stored, revisions) = reader.ReadWithV3Data();
        return revisions is not null || !(reader.HasV3Keys() || V3Entries.CreateData(stored.Content, after: 0))
            ? (stored.Content, revisions)
            : throw Error(
                $"{source.Path} also has keys of the v3 API, which an etcd wrote and may still be writing. Add --without-v3 to do without "
                + "them. To keep them, start netcd on a copy of the directory with --force-new-cluster, and let the others join it");
    }

    private static CommandException Error(string reason) =>
        new(ExitCode.BadArguments, $"Error:  {reason}. Nothing was changed.");

    private static void PrintNextSteps(Invocation call, IReadOnlyList<RestoredMember> members, DataDirectoryOptions[] targets)
    {
        call.Console.Output.WriteLine(
            "Bring each directory to the machine of its member, and start all of them, with the usual flags and:");
        foreach (var (founder, target) in members.Zip(targets))
        {
            call.Console.Output.WriteLine(
                $"  --name {founder.Name} --data-dir {target.Path} --listen-peer-urls {string.Join(',', founder.PeerUrls)}");
        }
    }
}
