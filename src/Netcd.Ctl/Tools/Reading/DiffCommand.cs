using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Past;
using Netcd.Ctl.Tools.Recovery;
using Netcd.Ctl.Tools.Subtrees;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>The <c>diff</c> command: compares the keys of a point in time with those of a later one, or of the running cluster.</summary>
internal static class DiffCommand
{
    private static readonly CommandFlag[] SecondPoint =
    [
        new(FlagKind.Text, "to-at", "compare with this later time of the backup, and not with the cluster"),
        new(FlagKind.Unsigned, "to-revision", "compare with this later revision"),
        new(FlagKind.Text, "to-snapshot", "compare with this snapshot `file`, at its end or at --to-revision"),
    ];

    public static Command Command { get; } = new("diff", "show what has changed since a point in time, or between two")
    {
        Arguments = "<prefix>",
        Description = "Kubernetes objects appear as YAML, without managedFields, and with the values of Secrets masked.",
        IsEtcdctlCommand = false,
        Flags =
        [
            .. PastFlags.Source, .. SecondPoint, .. PastFlags.Objects, ApiChoice.Flag, PastFlags.ShowSecrets,
            new(FlagKind.Switch, "exact", "the argument is one key, not a prefix"),
            new(FlagKind.Switch, "name-only", "list what has changed, without the values"),
            new(FlagKind.Switch, "exit-code", "exit with 5 if there is a difference"),
        ],
        Activity = "comparing",
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(Invocation call)
    {
        var prefix = ArgumentBytes.Encode(call.Argument(index: 0, "a key or a prefix is required"));
        var later = new PointInTime
        {
            Time = ArchiveFlags.TimeOf(call, "to-at"),
            Revision = call.Flags.IsGiven("to-revision") ? (long)Math.Min(call.Flags.Unsigned("to-revision"), long.MaxValue) : null,
        };
        RequireFittingFlags(call, later);
        var needsCluster = !SecondPoint.AreGiven(call) || !PastSource.NamesCopy(call);
        call = PastFlags.ChooseApi(needsCluster ? await UndoFlags.ChooseApiAsync(call, CommandSubject.BackupKeys) : call);
        if (UndoFlags.IsV2(call))
        {
            return await CompareV2Async(call, later);
        }

        using var cluster = needsCluster ? V3Clients.Open(call) : null;
        try
        {
            return await PastFlags.ReadAsync(
                call, cluster, prefix, ArchiveFlags.PointInTimeOf(call), source => CompareAsync(call, source, cluster, prefix, later));
        }
        catch (NetcdV3Exception problem)
        {
            throw V3Clients.ErrorOf(problem);
        }
    }

    private static void RequireFittingFlags(Invocation call, PointInTime later)
    {
        if (!ArchiveFlags.PointInTimeOf(call).IsChosen && !call.Flags.IsGiven("snapshot") && ArchiveFlags.KeptOf(call) is null)
        {
            throw CommandException.Usage(
                "give the point in time with --at, --revision or --snapshot; \"netcdctl archive changes\" helps to find it");
        }

        if (later is { Time: not null, Revision: not null })
        {
            throw CommandException.Usage("give only one of --to-at and --to-revision");
        }

        if (call.Flags.IsGiven("to-snapshot") && (call.Flags.Text("to-snapshot") == "" || UndoFlags.IsV2(call)))
        {
            throw CommandException.Usage("--to-snapshot needs a file from \"netcdctl snapshot save\", which has only v3 keys");
        }
    }

    private static async Task<int> CompareAsync(
        Invocation call, PastSource source, NetcdV3Client? cluster, byte[] prefix, PointInTime later)
    {
        var range = call.Flags.Switch("exact") ? V3KeyRange.Of(prefix) : V3KeyRange.Prefix(prefix);
        var start = source.Point;
        using PastSource? other = call.Flags.Text("to-snapshot") is { Length: > 0 } path
            ? new SnapshotSource(path, call.Flags.Switch("skip-hash-check"), SourceDirectory.FilesFor(call.Console))
            : later.IsChosen || source is ClusterSource ? null
            : new ClusterSource(cluster!, range.Key, call.Console); // Without a second point, there is one.
        if (other is null)
        {
            RequireOrder(start, later);
        }
        else
        {
            await other.OpenAsync(report: null);
            await other.MoveToAsync(later, clusterRevision: null);
        }

        // A restored cluster, or another one, uses the same revisions for other writes. So two sources are compared by all values.
        var keys = await PastKeys.OfAsync(call, range, other is null ? [source] : [source, other]);
        var differences = other is null
            ? await source.CompareWithAsync(keys.Selection, later)
            : KeyDifference.Between(await source.ReadAsync(keys.Selection), await other.ReadAsync(keys.Selection));
        var second = other ?? source;
        await RequireObjectsAsync(keys, differences, second);
        var end = second is ClusterSource && !later.IsChosen ? "now" : $"at {second.Point}";
        return new DiffPrinter(call, keys, $"at {start}", end).Print(differences);
    }

    /// <summary>A mistyped name must not pass for an object without a change. Such an object exists on both sides.</summary>
    private static async Task RequireObjectsAsync(PastKeys keys, List<KeyDifference> differences, PastSource second)
    {
        var found = differences.ConvertAll(static one => one.Key);
        if (keys.FindAbsent(found) is not null)
        {
            found.AddRange((await second.ReadAsync(keys.Selection with { NeedsValue = static _ => false })).Select(static one => one.Key));
            if (keys.FindAbsent(found) is { } absent)
            {
                throw CommandException.Usage($"there is no {absent} at either point in time. {PastKeys.NameAdvice}");
            }
        }
    }

    private static Task<int> CompareV2Async(Invocation call, PointInTime later) => ArchiveSession.RunAsync(call, async session =>
    {
        var top = V2KeyInvocation.KeyOf(call);
        var (start, before) = PastV2Keys.Read(session, ArchiveFlags.PointInTimeOf(call), top);
        RequireOrder(start, later);
        var (end, after) = later.IsChosen ? PastV2Keys.Read(session, later, top) : (null, await ReadClusterAsync());
        var differences = KeyDifference.Between(PastV2Keys.PairsOf(top, before), PastV2Keys.PairsOf(top, after));
        var keys = new PastKeys(KeySelection.Of(V3KeyRange.All), Registry: null);
        return new DiffPrinter(call, keys, $"at {start}", end is null ? "now" : $"at {end}")
            .Print(differences.FindAll(one => !call.Flags.Switch("exact") || one.Key.ToStringUtf8() == top));

        async Task<IReadOnlyList<SubtreeEntry>> ReadClusterAsync()
        {
            using var cluster = await V2Session.OpenAsync(call);
            using var subtree = Subtree.In(cluster, top);
            return await subtree.ReadAsync(call, cluster.TimeoutToken);
        }
    });

    private static void RequireOrder(PastPoint start, PointInTime later)
    {
        if (later.Revision < start.Revision || later.Time < start.Time)
        {
            throw CommandException.Usage($"the second point in time, {later}, is before the first, {start}");
        }
    }
}
