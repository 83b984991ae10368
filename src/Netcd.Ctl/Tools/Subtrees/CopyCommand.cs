using Netcd.Client;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>The <c>copy</c> command: mirrors a v2 directory or a v3 prefix to another cluster and keeps it in sync.</summary>
internal sealed class CopyCommand(Invocation call, IMirror mirror)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>The paths that have come from the source. Without <c>--delete</c>, no others are deleted.</summary>
    private readonly HashSet<string> _copied = new(StringComparer.Ordinal);

    public static async Task<int> RunAsync(Invocation call)
    {
        using var interrupted = new CtrlCHandler();
        IMirror mirror = await ApiChoice.ChooseAsync(call) == EtcdApi.V3 ? new V3Mirror(call) : await V2Mirror.OpenAsync(call);
        await using (mirror)
        {
            var copy = new CopyCommand(call, mirror);
            var first = await mirror.StartAsync();
            copy.RefuseDeletions(first);
            if (call.Flags.Switch("dry-run"))
            {
                ChangePrinter.Print(call, first.Changes, mirror.TargetTop);
                call.Console.Note($"{Pluralizer.Of(first.Changes.Count, "change", "changes")} would be made to the copy.");
                return ExitCode.Success;
            }

            await copy.ResyncAsync(first);
            try
            {
                await (call.Flags.Switch("once") ? Task.CompletedTask : copy.FollowAsync(interrupted.Token));
            }
            catch (OperationCanceledException)
            {
                // After Ctrl-C, still compare what has been copied so far.
            }

            return await copy.CompareAsync();
        }
    }

    /// <exception cref="CommandException"><c>--to</c> is missing.</exception>
    public static NetcdClientOptions TargetOf(Invocation call, NetcdClientOptions source) => call.Flags.Text("to").Length > 0
        ? TargetCluster.OptionsOf(call, source)
        : throw CommandException.Error(ExitCode.BadArguments, "--to required: client URLs of the cluster to copy to");

    private void RefuseDeletions(MirrorDiff diff)
    {
        if (ListForeign(diff) is [var first, ..] foreign)
        {
            throw CommandException.Error(
                ExitCode.BadArguments,
                $"the destination has {Pluralizer.Keys(foreign.Count)} that the source lacks, such as "
                    + $"{SingleLine.Escape(first.FullKey(mirror.TargetTop))}. To delete such keys, add --delete. To keep them, copy to "
                    + "another place with --to-key.\nNothing was changed.");
        }
    }

    /// <summary>Lists the deletions that need <c>--delete</c>. A v2 directory that only its keys have brought about is not one.</summary>
    private List<SubtreeChange> ListForeign(MirrorDiff diff)
    {
        SubtreeChange[] deletions = call.Flags.Switch("delete") ? [] : [.. diff.Changes.Where(static change => change.After is null)];
        var parents = deletions.SelectMany(static change => V2Paths.ParentsOf(change.Path)).ToHashSet(StringComparer.Ordinal);
        return [.. deletions.Where(change => !_copied.Contains(change.Path) && (change.IsValueDeletion || !parents.Contains(change.Path)))];
    }

    private async Task FollowAsync(CancellationToken stop)
    {
        for (var (isInSync, hasReported) = (true, false); ; isInSync = false)
        {
            try
            {
                if (!isInSync)
                {
                    await ResyncAsync(await mirror.DiffAsync());
                    hasReported = false;
                }

                using var watch = CancellationTokenSource.CreateLinkedTokenSource(stop);
                var events = ApplyEventsAsync(watch.Token);
                await Task.WhenAny(events, mirror.Expired);
                await watch.CancelAsync();
                await events;
            }
            catch (OperationCanceledException) when (!stop.IsCancellationRequested)
            {
                // The resync restores what has expired.
            }
            catch (Exception failure)
                when (FailureMessages.IsOfCommand(failure) && FailureMessages.ErrorOf(call, failure) is { IsTransient: true } problem)
            {
                if (!hasReported)
                {
                    call.Console.Note($"{problem.Message.TrimEnd()}\nThe copy waits and resumes automatically.");
                    hasReported = true;
                }

                await Task.Delay(RetryDelay, stop);
            }
        }
    }

    private async Task ApplyEventsAsync(CancellationToken stop)
    {
        await foreach (var changes in mirror.WatchAsync(stop))
        {
            _copied.UnionWith(changes.Select(static change => change.Path));
            await mirror.ApplyAsync(changes);
            _copied.ExceptWith(changes.Where(static change => change.After is null).Select(static change => change.Path));
        }
    }

    private async Task ResyncAsync(MirrorDiff diff)
    {
        var foreign = ListForeign(diff).ToHashSet();
        var kept = foreign.SelectMany(static change => V2Paths.ParentsOf(change.Path).Append("")).ToHashSet(StringComparer.Ordinal);
        SubtreeChange[] changes = [.. diff.Changes.Where(change => !foreign.Contains(change) && !RemovesKept(change))];
        _copied.UnionWith(diff.Paths);
        await mirror.ApplyAsync(changes);
        _copied.IntersectWith(diff.Paths);
        call.Console.Note($"{Pluralizer.Of(changes.Length, "change was", "changes were")} made to the copy, "
            + $"which has {Pluralizer.Keys(diff.Paths.Count)} now.");

        // A v2 directory would take the foreign keys in it along.
        bool RemovesKept(SubtreeChange change) =>
            change is { Before.IsDirectory: true, After: not { IsDirectory: true } } && kept.Contains(change.Path);
    }

    private async Task<int> CompareAsync()
    {
        var (differences, paths, unreadable) = await mirror.DiffAsync();
        ChangePrinter.Print(call, differences, mirror.TargetTop);
        foreach (var key in unreadable)
        {
            call.Console.Note($"Not copied: {InvalidUtf8.Show(key)}: {InvalidUtf8.Reason}.");
        }

        call.Console.Note(differences.Count > 0
            ? $"{Pluralizer.Of(differences.Count, "key differs", "keys differ")}; something else writes to one of the two sides."
            : unreadable.Count > 0 ? $"The copy is not complete: it lacks {Pluralizer.Keys(unreadable.Count)}."
            : mirror.DescribeEqual(paths.Count));
        return differences.Count + unreadable.Count == 0 ? ExitCode.Success : ExitCode.ServerError;
    }
}
