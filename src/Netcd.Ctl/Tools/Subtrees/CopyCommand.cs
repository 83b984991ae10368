using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>The <c>copy</c> command: mirrors a v2 directory or a v3 prefix to another cluster and keeps it in sync.</summary>
internal sealed class CopyCommand(Invocation call, IMirror mirror)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    public static async Task<int> RunAsync(Invocation call)
    {
        using var interrupted = new CtrlCHandler();
        IMirror mirror = ApiChoice.WritesV3(call) ? new V3Mirror(call) : await V2Mirror.OpenAsync(call);
        await using (mirror)
        {
            var copy = new CopyCommand(call, mirror);
            await copy.ResyncAsync(await mirror.StartAsync());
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
        : throw new CommandException(ExitCode.BadArguments, "Error:  --to required: client URLs of the cluster to copy to");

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
            catch (CommandException problem) when (problem.IsTransient)
            {
                if (!hasReported)
                {
                    Say($"{problem.Message.TrimEnd()}\nThe copy waits and resumes automatically.");
                    hasReported = true;
                }

                await Task.Delay(RetryDelay, stop);
            }
        }
    }

    private async Task ApplyEventsAsync(CancellationToken stop)
    {
        try
        {
            await foreach (var changes in mirror.WatchAsync(stop))
            {
                await mirror.ApplyAsync(changes);
            }
        }
        catch (NetcdV3Exception problem)
        {
            throw ApiChoice.ErrorOf(problem);
        }
        catch (NetcdException problem)
        {
            throw Subtree.ErrorOf(call, problem);
        }
    }

    private async Task ResyncAsync(MirrorDiff diff)
    {
        await mirror.ApplyAsync(diff.Changes);
        Say($"{Pluralizer.Of(diff.Changes.Count, "change was", "changes were")} made to the copy, "
            + $"which has {Pluralizer.Keys(diff.Keys)} now.");
    }

    private async Task<int> CompareAsync()
    {
        var (differences, keys, unreadable) = await mirror.DiffAsync();
        ChangePrinter.Print(call, differences, mirror.TargetTop);
        foreach (var key in unreadable)
        {
            Say($"Not copied: {InvalidUtf8.Show(key)}: {InvalidUtf8.Reason}.");
        }

        Say(differences.Count > 0
            ? $"{Pluralizer.Of(differences.Count, "key differs", "keys differ")}; something else writes to one of the two sides."
            : unreadable.Count > 0 ? $"The copy is not complete: it lacks {Pluralizer.Keys(unreadable.Count)}."
            : mirror.DescribeEqual(keys));
        return differences.Count + unreadable.Count == 0 ? ExitCode.Success : ExitCode.ServerError;
    }

    private void Say(string line)
    {
        call.Console.Errors.WriteLine(line);
        call.Console.Errors.Flush();
    }
}
