using System.Text.RegularExpressions;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;
using Netcd.Ctl.Tools.Subtrees;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>The <c>diff</c> command: compares the keys of a point in time with those of a later one, or of the running cluster.</summary>
internal static partial class DiffCommand
{
    private static readonly CommandFlag[] SecondPoint =
    [
        new(FlagKind.Text, "to-at", "compare with this later time of the backup, and not with the cluster") { AlsoCalled = "until" },
        new(FlagKind.Unsigned, "to-revision", "compare with this later revision") { AlsoCalled = "to-rev" },
        new(FlagKind.Text, "to-snapshot", "compare with this snapshot `file`, at its end or at --to-revision"),
    ];

    public static Command Command { get; } = new("diff", "show what has changed since a point in time, or between two")
    {
        Arguments = "<prefix or snapshot file> [later snapshot file]",
        Description = "Kubernetes objects need no prefix. They appear as YAML, without managedFields, and with the values of Secrets "
            + "masked. A lease or TTL that came or went is a difference. A name that exists at neither point is an error. To compare two "
            + "sources, it reads all chosen keys into memory.",
        IsEtcdctlCommand = false,
        Flags =
        [
            .. PastFlags.Source.Select(static flag => flag.Name == "at" ? flag with { AlsoCalled = "since" } : flag),
            .. SecondPoint, .. PastFlags.Objects, RoutineChanges.ShowAll, ApiChoice.Flag, .. PastFlags.Secrets,
            .. PastFlags.Extent,
            new(FlagKind.Switch, "name-only", "list what has changed, without the values"),
            PatchPrinter.Flag,
            new(FlagKind.Switch, "exit-code", "exit with 5 if there is a difference; events and Leases count only if they are asked for"),
        ],
        Activity = "comparing",
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(Invocation call)
    {
        if (call.Arguments is [var earlier, var later])
        {
            var isClear = File.Exists(earlier) && !call.Flags.Has("snapshot") && !call.Flags.Has("to-snapshot");
            PosixFlagParser.Parse(isClear ? [$"--snapshot={earlier}", $"--to-snapshot={later}", ""] : throw CommandException.Usage(
                "two arguments must be two snapshot files. For a prefix in them, give it with --snapshot and --to-snapshot"), call.Flags);
        }

        var prefix = ArgumentBytes.Encode(KeyRequest.ArgumentOf(call));
        var range = call.Flags.Switch("exact") ? V3KeyRange.Of(prefix) : V3KeyRange.Prefix(prefix);
        var request = PastRequest.Parse(call);
        request.RequirePoint();
        var (asked, isPatch) = (new KeyRequest(call, range), PatchPrinter.IsAskedFor(call));
        var options = SecondPoint.AreGiven(call) && request.NamesCopy ? null : V2Session.OptionsOf(call);
        using var cluster = options is null ? null : V3Clients.Open(options);
        return await request.ReadAsync(cluster, asked.Readable, async source =>
            (request.FindApi(source, range) ?? await FindLaterApiAsync(request, source, range)) == EtcdApi.V2
                ? await (isPatch ? throw CommandException.Usage(PatchPrinter.NeedsOneObject) : CompareV2Async(request, source, options))
                : await CompareV3Async(request, source, cluster, asked));
    }

    /// <summary>The keys may have been created after the first point in time.</summary>
    private static async Task<EtcdApi?> FindLaterApiAsync(PastRequest request, PastSource source, V3KeyRange range)
    {
        if (!request.Later.IsChosen)
        {
            return await ApiChoice.ChooseAsync(request.Call);
        }

        await AtSecondPointAsync(() => source.MoveToAsync(request.Later, cluster: null));
        var api = request.FindApi(source, range);
        await source.MoveToAsync(request.Point, cluster: null);
        return api;
    }

    private static async Task<int> CompareV3Async(PastRequest request, PastSource source, NetcdV3Client? cluster, KeyRequest asked)
    {
        var (call, start, later) = (request.Call, source.Point, request.Later);

        // Without a second point, there is a cluster.
        using var other = request.OpenSnapshot("to-snapshot") ?? (later.IsChosen || source is ClusterSource ? null
            : new ClusterSource(cluster!, V3KeyRange.Prefix(asked.Readable).Key, call.Console));
        if (other is null)
        {
            RequireOrder(start, later);
        }
        else
        {
            await other.OpenAsync(note: null);
            await AtSecondPointAsync(() => other.MoveToAsync(later, cluster: null));
        }

        // A restored cluster, or another one, uses the same revisions for other writes. So two sources are compared by all values.
        var keys = await asked.ResolveAsync(new[] { other, source }.OfType<PastSource>().ToAsyncEnumerable(), withEphemeral: true);
        List<KeyDifference> differences = [];
        if (other is null)
        {
            await AtSecondPointAsync(async () => differences = await source.CompareWithAsync(keys.Selection, later));
        }
        else
        {
            differences = KeyDifference.Between(await source.ReadAsync(keys.Selection), await other.ReadAsync(keys.Selection));
        }

        // A mistyped name must not pass for a key without a change. Such a key exists on both sides.
        differences.RemoveAll(one => !keys.MatchesLabels(one.After) && !keys.MatchesLabels(one.Before));
        var (second, changed) = (other ?? source, differences.ConvertAll(static one => one.Key));
        var unchanged = keys.FindAbsent(changed) is null ? [] : await keys.ReadAsync(second, needsValues: false);
        var end = second is ClusterSource && !later.IsChosen ? "now" : $"at {second.Point}";
        return keys.FindAbsent(changed.Concat(unchanged.Select(static pair => pair.Key))) is { } absent
            ? throw CommandException.Usage($"there is no {absent} at either point in time. {keys.NameAdvice}")
            : PatchPrinter.IsAskedFor(call) ? new PatchPrinter(call, keys).Print(differences)
            : new DiffPrinter(call, keys, $"at {start}", end).Print(differences);
    }

    private static async Task<int> CompareV2Async(PastRequest request, PastSource source, NetcdClientOptions? cluster)
    {
        var (call, start, later) = (request.Call, source.Point, request.Later);
        var top = V2KeyInvocation.KeyOf(call);
        RequireOrder(start, later);
        var before = PastV2Keys.List(source, top, request.Point.Time, withHidden: cluster is null);
        IReadOnlyList<SubtreeEntry> after;
        if (cluster is null)
        {
            await AtSecondPointAsync(() => source.MoveToAsync(later, cluster: null));
            after = PastV2Keys.List(source, top, later.Time, withHidden: true);
        }
        else
        {
            using var session = await V2Session.OpenAsync(call, cluster);
            using var subtree = Subtree.In(session, top);
            after = await subtree.ReadAsync(call, session.TimeoutToken);
            call.Console.Errors.WriteLine("Note: the cluster lists no hidden keys, so only two points in time compare those.");
        }

        var keys = new PastKeys(KeySelection.Of(V3KeyRange.All), Objects: null, new Decryptor(call));
        return before.Count + after.Count == 0
            ? throw CommandException.Usage("there is no such v2 key at either point in time. Check the name, --api and the point in time")
            : call.Flags.Switch("exact") && before.Concat(after).All(static entry => entry.Path != "" || entry.IsDirectory)
            ? throw CommandException.Usage($"--exact takes one key, and {SingleLine.Escape(top)} is a directory. Leave out --exact")
            : new DiffPrinter(call, keys, $"at {start}", cluster is null ? $"at {source.Point}" : "now").Print(
                PastV2Keys.Compare(top, before, after).FindAll(one => !call.Flags.Switch("exact") || one.Key.ToStringUtf8() == top));
    }

    /// <summary>The sources advise the flags of the first point in time, and following that would change the wrong one.</summary>
    private static async Task AtSecondPointAsync(Func<Task> move)
    {
        try
        {
            await move();
        }
        catch (Exception failure) when (failure is ArchiveException or CommandException && FirstPointFlag().IsMatch(failure.Message))
        {
            var message = FirstPointFlag().Replace(failure.Message, "--to-$1");
            throw failure is CommandException own ? new(own.ExitCode, message) : CommandException.Error(ExitCode.BadArguments, message);
        }
    }

    [GeneratedRegex(@"(?<= )--(at|revision)\b(?: or --v2-index)?")]
    private static partial Regex FirstPointFlag();

    private static void RequireOrder(PastPoint start, PointInTime later)
    {
        if (later.Revision < start.Revision || later.Time < start.Time)
        {
            throw CommandException.Usage($"the second point in time, {later}, is before the first, {start}");
        }
    }
}
