using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Subtrees;

/// <summary>The <c>copy</c> command for v3: mirrors a prefix to another cluster and keeps it in sync.</summary>
internal static class V3CopyCommand
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    public static async Task<int> RunAsync(Invocation call)
    {
        var prefix = call.Argument(index: 0, "key required");
        var options = ClusterSession.OptionsOf(call);
        using var interrupted = new CtrlCHandler();
        using var sourceClient = V3Clients.Open(options);
        using var targetClient = V3Clients.Open(CopyCommand.TargetOf(call, options));
        var follows = !call.Flags.Switch("once");
        var source = new V3Subtree(sourceClient, prefix);
        var targetPrefix = call.Flags.IsGiven("to-key") ? call.Flags.Text("to-key") : prefix;
        var target = new V3Subtree(targetClient, targetPrefix) { RenewsLeases = follows };
        await ApiChoice.NoteV2KeysAsync(call, options, prefix).ConfigureAwait(false);
        var skipped = await ApiChoice.NoteSkippedV3KeysAsync(call, sourceClient, source.Prefix).ConfigureAwait(false);

        // Renew from the first write to the comparison: either may take longer than a TTL.
        using var ended = new CancellationTokenSource();
        var renewals = follows ? target.RenewLeasesAsync(ended.Token) : Task.CompletedTask;
        try
        {
            await ResyncAsync(call, source, target, isFirst: true).ConfigureAwait(false);
            try
            {
                await (follows ? FollowAsync(call, source, target, interrupted.Token) : Task.CompletedTask).ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                // After Ctrl-C, still compare what has been copied so far.
            }

            return await CompareAsync(call, source, target, skipped).ConfigureAwait(false);
        }
        finally
        {
            await ended.CancelAsync().ConfigureAwait(false);
            await renewals.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task<int> CompareAsync(Invocation call, V3Subtree source, V3Subtree target, long skipped)
    {
        var wanted = await source.ReadAsync().ConfigureAwait(false);
        var differences = V3Subtree.Diff(await target.ReadAsync().ConfigureAwait(false), wanted, prune: true);
        ChangePrinter.Print(call, differences, target.Prefix);
        call.Console.Errors.WriteLine(differences.Count == 0
            ? $"Both sides have the same {Pluralizer.Of(wanted.Count, "v3 key", "v3 keys")}"
                + (skipped == 0 ? "." : $" in {source.Name}. Not copied: {Pluralizer.Keys(skipped)} outside it.")
            : $"{Pluralizer.Of(differences.Count, "key differs", "keys differ")}; something else writes to one of the prefixes.");
        return differences.Count == 0 ? ExitCode.Success : ExitCode.ServerError;
    }

    private static async Task FollowAsync(Invocation call, V3Subtree source, V3Subtree target, CancellationToken stop)
    {
        for (var (isInSync, hasReported) = (true, false); ; isInSync = false)
        {
            try
            {
                if (!isInSync)
                {
                    await Task.Delay(RetryDelay, stop).ConfigureAwait(false);
                    await ResyncAsync(call, source, target, isFirst: false).ConfigureAwait(false);
                    hasReported = false;
                }

                using var watch = CancellationTokenSource.CreateLinkedTokenSource(stop);
                var events = ApplyEventsAsync(call, source, target, watch.Token);
                await Task.WhenAny(events, target.LeaseLost).ConfigureAwait(false);
                await watch.CancelAsync().ConfigureAwait(false);
                await events.ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (!stop.IsCancellationRequested)
            {
                // The target has lost a lease. The resync restores its keys.
            }
            catch (CommandException problem) when (problem.IsTransient)
            {
                if (!hasReported)
                {
                    call.Console.Errors.WriteLine($"{problem.Message}\nThe copy waits and resumes automatically.");
                    await call.Console.Errors.FlushAsync(CancellationToken.None).ConfigureAwait(false);
                    hasReported = true;
                }
            }
        }
    }

    private static async Task ApplyEventsAsync(Invocation call, V3Subtree source, V3Subtree target, CancellationToken stop)
    {
        try
        {
            await foreach (var changes in source.WatchAsync(stop).ConfigureAwait(false))
            {
                await target.ApplyAsync(changes, call.Console).ConfigureAwait(false);
            }
        }
        catch (NetcdV3Exception problem)
        {
            throw ApiChoice.ErrorOf(problem);
        }
    }

    private static async Task ResyncAsync(Invocation call, V3Subtree source, V3Subtree target, bool isFirst)
    {
        var wanted = await source.ReadAsync().ConfigureAwait(false);
        if (isFirst && wanted.Count == 0)
        {
            throw new CommandException(
                ExitCode.ServerError, $"There is no key in {source.Name}. Nothing was changed at the other cluster.");
        }

        var existing = await target.ReadAsync().ConfigureAwait(false);
        var overlaps = source.Prefix.StartsWith(target.Prefix, StringComparison.Ordinal)
            || target.Prefix.StartsWith(source.Prefix, StringComparison.Ordinal);
        if (isFirst && overlaps && source.Header.ClusterId == target.Header.ClusterId && source.Header.Revision <= target.Header.Revision)
        {
            // Clusters that were started with the same settings have the same ID, but are unlikely to have the same revision.
            wanted = await source.ReadAsync().ConfigureAwait(false);
            if (target.Header.Revision <= source.Header.Revision)
            {
                throw new CommandException(
                    ExitCode.BadArguments, "--to leads to the same cluster, where the prefixes overlap. Name another with --to-key.");
            }
        }

        var changes = V3Subtree.Diff(existing, wanted, prune: true);
        if (isFirst)
        {
            await target.CheckSizeAsync(changes).ConfigureAwait(false);
        }

        await target.ApplyAsync(changes, call.Console).ConfigureAwait(false);
        call.Console.Errors.WriteLine(
            $"{Pluralizer.Of(changes.Count, "change was", "changes were")} made to the copy, "
                + $"which has {Pluralizer.Keys(wanted.Count)} now.");
        await call.Console.Errors.FlushAsync().ConfigureAwait(false);
    }
}
