using Netcd.Client;
using Netcd.Client.Watching;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Keys;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Subtrees;

/// <summary>The <c>copy</c> command: mirrors a directory to another cluster and keeps it in sync.</summary>
internal static class CopyCommand
{
    private const int Clients = 10;
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    public static async Task<int> RunAsync(Invocation call)
    {
        if (ApiChoice.IsV3(call))
        {
            return await V3CopyCommand.RunAsync(call).ConfigureAwait(false);
        }

        var top = KeyInvocation.KeyOf(call);
        var targetTop = call.Flags.Text("to-key") is { Length: > 0 } other ? KeyInvocation.Clean(other) : top;
        using var interrupted = new CtrlCHandler();
        using var cluster = await ClusterSession.OpenAsync(call).ConfigureAwait(false);
        using var targetClient = new NetcdClient(TargetOf(call, cluster.Options));
        var (source, target) = (new Subtree(cluster.Client, top), new Subtree(targetClient, targetTop));

        await ApiChoice.NoteV3KeysAsync(call, cluster, top, isRecursive: true).ConfigureAwait(false);
        await CheckAsync(call, cluster.Client, targetClient, source, target).ConfigureAwait(false);

        var options = new WatchOptions { Recursive = true };
        var hasSynced = false;
        try
        {
            await foreach (var change in cluster.Client.Keys.WatchAsync(top, options, interrupted.Token).ConfigureAwait(false))
            {
                try
                {
                    await FollowAsync(call, change, source, target).ConfigureAwait(false);
                }
                catch (CommandException problem) when (hasSynced && problem.IsTransient)
                {
                    await RetryResyncAsync(call, problem, source, target, interrupted.Token).ConfigureAwait(false);
                }

                hasSynced = true;
                if (call.Flags.Switch("once"))
                {
                    break;
                }
            }
        }
        catch (OperationCanceledException)
        {
            // After Ctrl-C, still compare what has been copied so far.
        }

        return await CompareAsync(call, source, target).ConfigureAwait(false);
    }

    /// <exception cref="CommandException"><c>--to</c> is missing.</exception>
    public static NetcdClientOptions TargetOf(Invocation call, NetcdClientOptions source) => call.Flags.Text("to").Length > 0
        ? TargetCluster.OptionsOf(call, source)
        : throw new CommandException(ExitCode.BadArguments, "Error:  --to required: client URLs of the cluster to copy to");

    /// <summary>Checks that a misspelled source does not empty the target, and that the copy does not feed itself in a loop.</summary>
    private static async Task CheckAsync(
        Invocation call, NetcdClient sourceClient, NetcdClient targetClient, Subtree source, Subtree target)
    {
        try
        {
            if (!await source.ExistsAsync().ConfigureAwait(false))
            {
                throw new CommandException(
                    ExitCode.ServerError, $"There is no key {source.Top}. Nothing was changed at the other cluster.");
            }

            if ((source.Contains(target.Top) || target.Contains(source.Top))
                && await IsSameClusterAsync(sourceClient, targetClient, source, target).ConfigureAwait(false))
            {
                throw new CommandException(
                    ExitCode.BadArguments,
                    $"--to leads to the same cluster, where {source.Top} can't be copied to {target.Top}. Name a directory beside it "
                        + $"with --to-key.");
            }
        }
        catch (NetcdException problem)
        {
            throw new CommandException(ExitCode.ServerError, FailureMessages.Describe(call, problem));
        }
    }

    /// <remarks>
    /// Clusters that were started with the same settings have the same IDs, but are unlikely to have the same store index.
    /// </remarks>
    private static async Task<bool> IsSameClusterAsync(NetcdClient sourceClient, NetcdClient targetClient, Subtree source, Subtree target)
    {
        var members = await sourceClient.Members.ListAsync().ConfigureAwait(false);
        var others = await targetClient.Members.ListAsync().ConfigureAwait(false);
        var before = await source.ReadStoreIndexAsync().ConfigureAwait(false);
        var between = await target.ReadStoreIndexAsync().ConfigureAwait(false);
        return members.Select(member => member.Id).Intersect(others.Select(member => member.Id)).Any()
            && before <= between && between <= await source.ReadStoreIndexAsync().ConfigureAwait(false);
    }

    private static async Task FollowAsync(Invocation call, KeyChange change, Subtree source, Subtree target)
    {
        if (change is KeyChanged { Event: var keyEvent } && EventReplay.ToChange(keyEvent, source.Top) is { } step)
        {
            await ImportCommand.ApplyAsync(call, target, [step], Clients).ConfigureAwait(false);
            return;
        }

        // Resync on the first event, after lost history, and when a directory changes.
        await ResyncAsync(call, source, target).ConfigureAwait(false);
    }

    /// <summary>Retries the resync until the unreachable cluster is back.</summary>
    private static async Task RetryResyncAsync(
        Invocation call, CommandException problem, Subtree source, Subtree target, CancellationToken cancellationToken)
    {
        call.Console.Errors.WriteLine($"{problem.Message.TrimEnd()}\nThe copy waits and resumes automatically.");
        await call.Console.Errors.FlushAsync(cancellationToken).ConfigureAwait(false);
        while (true)
        {
            await Task.Delay(RetryDelay, cancellationToken).ConfigureAwait(false);
            try
            {
                await ResyncAsync(call, source, target).ConfigureAwait(false);
                return;
            }
            catch (CommandException error) when (error.IsTransient)
            {
            }
        }
    }

    private static async Task ResyncAsync(Invocation call, Subtree source, Subtree target)
    {
        var wanted = await ExportCommand.ReadAsync(call, source, CancellationToken.None).ConfigureAwait(false);
        var existing = await ExportCommand.ReadAsync(call, target, CancellationToken.None).ConfigureAwait(false);
        var changes = SubtreeChange.Diff(existing, wanted, prune: true);
        await ImportCommand.ApplyAsync(call, target, changes, Clients).ConfigureAwait(false);
        call.Console.Errors.WriteLine(
            $"{Pluralizer.Of(changes.Count, "change was", "changes were")} made to the copy, which "
                + $"has {Pluralizer.Keys(wanted.Count)} now.");
        await call.Console.Errors.FlushAsync().ConfigureAwait(false);
    }

    private static async Task<int> CompareAsync(Invocation call, Subtree source, Subtree target)
    {
        var wanted = await ExportCommand.ReadAsync(call, source, CancellationToken.None).ConfigureAwait(false);
        var existing = await ExportCommand.ReadAsync(call, target, CancellationToken.None).ConfigureAwait(false);
        var differences = SubtreeChange.Diff(existing, wanted, prune: true);
        ExportCommand.WarnOfInvalidUtf8(call, wanted);
        ChangePrinter.Print(call, differences, target.Top);
        call.Console.Errors.WriteLine(differences.Count == 0
            ? $"Both directories have the same {Pluralizer.Keys(wanted.Count)}. {SubtreeCommands.HiddenKeysNote}"
            : $"{Pluralizer.Of(differences.Count, "key differs", "keys differ")}; something else writes to one of the directories.");
        return differences.Count == 0 ? ExitCode.Success : ExitCode.ServerError;
    }
}
