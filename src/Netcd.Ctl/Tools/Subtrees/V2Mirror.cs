using System.Runtime.CompilerServices;
using Netcd.Client.Keys;
using Netcd.Client.Watching;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>A v2 directory and its copy.</summary>
internal sealed class V2Mirror(Invocation call, V2Session cluster, Subtree source, Subtree target) : IMirror
{
    private const int Clients = 10;
    private const long ExpiryWaitSecondsMax = 24 * 60 * 60;

    private long? _directoryTtlSeconds;

    public string TargetTop => target.Top;

    /// <remarks>No watch shows a refresh, so a directory of the copy may expire while its source lives on.</remarks>
    public Task Expired => _directoryTtlSeconds is { } seconds
        ? Task.Delay(TimeSpan.FromSeconds(Math.Min(seconds, ExpiryWaitSecondsMax) + 1))
        : Task.Delay(Timeout.InfiniteTimeSpan);

    public static async Task<V2Mirror> OpenAsync(Invocation call)
    {
        var top = V2KeyInvocation.KeyOf(call);
        var targetTop = call.Flags.Text("to-key") is { Length: > 0 } other ? V2KeyInvocation.Clean(other) : top;
        var cluster = await V2Session.OpenAsync(call);
        try
        {
            var target = new Subtree(CopyCommand.TargetOf(call, cluster.Options), targetTop);
            return new V2Mirror(call, cluster, Subtree.In(cluster, top), target);
        }
        catch
        {
            cluster.Dispose();
            throw;
        }
    }

    public async Task<MirrorDiff> StartAsync()
    {
        if ((await source.ReadTopAsync()).Node is null)
        {
            throw new CommandException(ExitCode.ServerError, $"There is no key {source.Top}. Nothing was changed at the other cluster.");
        }

        if ((source.Contains(target.Top) || target.Contains(source.Top)) && await IsSameClusterAsync())
        {
            throw new CommandException(
                ExitCode.BadArguments,
                $"--to leads to the same cluster, where {source.Top} can't be copied to {target.Top}. Name a directory beside it "
                    + $"with --to-key.");
        }

        return await DiffAsync();
    }

    public async Task<MirrorDiff> DiffAsync()
    {
        var wanted = await source.ReadAsync(call, CancellationToken.None);
        var existing = await target.ReadAsync(call, CancellationToken.None);
        _directoryTtlSeconds = wanted.Concat(existing).Where(entry => entry.IsDirectory).Min(entry => entry.TimeToLive);
        IEnumerable<SubtreeChange> changes = SubtreeChange.Diff(existing, wanted, prune: true);
        if (existing is [{ Path: "", IsDirectory: true, TimeToLive: not null } top, ..] && wanted is [{ Path.Length: > 0 }, ..])
        {
            changes = changes.Prepend(new SubtreeChange(top, top with { TimeToLive = null }));
        }

        string[] unreadable =
        [
            .. wanted.Where(entry => entry.IsUnreadable).Select(source.KeyOf),
            .. existing.Where(entry => InvalidUtf8.IsIn(entry.Path)).Select(target.KeyOf),
        ];
        return new MirrorDiff([.. changes], [.. wanted.Where(entry => !entry.IsUnreadable).Select(entry => entry.Path)], unreadable);
    }

    public Task ApplyAsync(IReadOnlyList<SubtreeChange> changes) => ImportCommand.ApplyAsync(call, target, changes, Clients);

    public async IAsyncEnumerable<IReadOnlyList<SubtreeChange>> WatchAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var options = new WatchOptions { Recursive = true, AfterIndex = source.Index };
        await foreach (var change in source.Client.Keys.WatchAsync(source.Top, options, cancellationToken))
        {
            if (change is not KeyChanged { Event: var keyEvent } || !source.Contains(keyEvent.Node.Key))
            {
                yield break; // The history is lost, or a parent is gone.
            }

            var entry = SubtreeEntry.Of(keyEvent.Node, source.Top);
            if (!V2Paths.IsListedBy(source.Top, keyEvent.Node.Key))
            {
                continue; // A watch shows a hidden key only when it reads the history, so it may miss the deletion.
            }

            var isDeletion = keyEvent.Action is KeyAction.Delete or KeyAction.CompareAndDelete or KeyAction.Expire;
            var isDirectory = entry.IsDirectory || keyEvent.PreviousNode is { IsDirectory: true };
            if (keyEvent is { Action: KeyAction.Update, PreviousNode.IsDirectory: true } && !InvalidUtf8.IsIn(entry.Path))
            {
                yield return [new SubtreeChange(Before: null, entry with { Value = null })]; // A new read would not compare the TTLs.
            }

            if (isDirectory)
            {
                yield break;
            }

            if (!entry.IsUnreadable)
            {
                yield return [isDeletion ? new SubtreeChange(entry, After: null) : new SubtreeChange(Before: null, entry)];
            }
        }
    }

    public string DescribeEqual(int keys) => $"Both directories have the same {Pluralizer.Keys(keys)}. {SubtreeCommands.HiddenKeysNote}";

    public ValueTask DisposeAsync()
    {
        source.Dispose();
        target.Dispose();
        cluster.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <remarks>
    /// Clusters that were started with the same settings have the same IDs, but are unlikely to have the same store index.
    /// </remarks>
    private async Task<bool> IsSameClusterAsync()
    {
        var members = await source.Client.Members.ListAsync();
        var others = await target.Client.Members.ListAsync();
        var before = (await source.ReadTopAsync()).Index;
        var between = (await target.ReadTopAsync()).Index;
        return members.Select(member => member.Id).Intersect(others.Select(member => member.Id)).Any()
            && before <= between && between <= (await source.ReadTopAsync()).Index;
    }
}
