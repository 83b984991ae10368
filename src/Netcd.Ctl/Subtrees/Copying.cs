using Netcd.Client;
using Netcd.Client.Watching;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Keys;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Subtrees;

/// <summary><c>copy</c>: makes a directory of another cluster equal to one of this, and keeps it so.</summary>
internal static class Copying
{
    private const int Clients = 10;
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    public static async Task<int> RunAsync(Invocation call)
    {
        var top = KeyInvocation.KeyOf(call);
        var targetTop = call.Flags.Text("to-key") is { Length: > 0 } other ? KeyInvocation.Clean(other) : top;
        using var interrupted = new Interruption();
        using var cluster = await Cluster.OpenAsync(call).ConfigureAwait(false);
        using var there = new NetcdClient(TargetOf(call));
        var (source, target) = (new Subtree(cluster.Client, top), new Subtree(there, targetTop));

        await CheckAsync(call, cluster.Client, there, source, target).ConfigureAwait(false);

        var options = new WatchOptions { Recursive = true };
        var isBegun = false;
        try
        {
            await foreach (var change in cluster.Client.Keys.WatchAsync(top, options, interrupted.Token).ConfigureAwait(false))
            {
                try
                {
                    await FollowAsync(call, change, source, target).ConfigureAwait(false);
                }
                catch (CommandException problem) when (isBegun && problem.MayPass)
                {
                    await CatchUpAsync(call, problem, source, target, interrupted.Token).ConfigureAwait(false);
                }

                isBegun = true;
                if (call.Flags.Switch("once"))
                {
                    break;
                }
            }
        }
        catch (OperationCanceledException)
        {
            // With Ctrl-C: what was copied so far is still compared.
        }

        return await CompareAsync(call, source, target).ConfigureAwait(false);
    }

    /// <summary>A name that is misspelt must not empty the copy, and a copy must not follow itself without end.</summary>
    private static async Task CheckAsync(Invocation call, NetcdClient here, NetcdClient there, Subtree source, Subtree target)
    {
        try
        {
            if (!await source.ExistsAsync().ConfigureAwait(false))
            {
                throw new CommandException(ExitCode.ServerError, $"There is no key {source.Top}. Nothing was changed at the other cluster.");
            }

            if ((source.Holds(target.Top) || target.Holds(source.Top)) && await IsOneClusterAsync(here, there, source, target).ConfigureAwait(false))
            {
                throw new CommandException(
                    ExitCode.BadArguments,
                    $"--to leads to the same cluster, where {source.Top} can't be copied to {target.Top}. Name a directory beside it with --to-key.");
            }
        }
        catch (NetcdException problem)
        {
            throw new CommandException(ExitCode.ServerError, Failure.Describe(call, problem));
        }
    }

    /// <remarks>Clusters that were begun with the same settings have the same IDs, but hardly the same number of changes.</remarks>
    private static async Task<bool> IsOneClusterAsync(NetcdClient here, NetcdClient there, Subtree source, Subtree target)
    {
        var members = await here.Members.ListAsync().ConfigureAwait(false);
        var others = await there.Members.ListAsync().ConfigureAwait(false);
        var before = await source.CountChangesAsync().ConfigureAwait(false);
        var between = await target.CountChangesAsync().ConfigureAwait(false);
        return members.Select(member => member.Id).Intersect(others.Select(member => member.Id)).Any()
            && before <= between && between <= await source.CountChangesAsync().ConfigureAwait(false);
    }

    private static async Task FollowAsync(Invocation call, KeyChange change, Subtree source, Subtree target)
    {
        if (change is KeyChanged { Event: var happened } && Step.Of(happened, source.Top) is { } step)
        {
            await Importing.ApplyAsync(call, target, [step], Clients).ConfigureAwait(false);
            return;
        }

        // The beginning, a history that was lost, or a change of a directory.
        await MakeEqualAsync(call, source, target).ConfigureAwait(false);
    }

    /// <summary>Tries until a cluster that was lost on the way is back.</summary>
    private static async Task CatchUpAsync(
        Invocation call, CommandException problem, Subtree source, Subtree target, CancellationToken cancellationToken)
    {
        call.Console.Errors.WriteLine($"{problem.Message.TrimEnd()}\nThe copy waits, and goes on by itself.");
        await call.Console.Errors.FlushAsync(cancellationToken).ConfigureAwait(false);
        while (true)
        {
            await Task.Delay(Pause, cancellationToken).ConfigureAwait(false);
            try
            {
                await MakeEqualAsync(call, source, target).ConfigureAwait(false);
                return;
            }
            catch (CommandException still) when (still.MayPass)
            {
            }
        }
    }

    private static async Task MakeEqualAsync(Invocation call, Subtree source, Subtree target)
    {
        var wanted = await Exporting.ReadAsync(call, source, CancellationToken.None).ConfigureAwait(false);
        var existing = await Exporting.ReadAsync(call, target, CancellationToken.None).ConfigureAwait(false);
        var changes = Change.Between(existing, wanted, removesOthers: true);
        await Importing.ApplyAsync(call, target, changes, Clients).ConfigureAwait(false);
        call.Console.Errors.WriteLine(
            $"{Counted.Of(changes.Count, "change was", "changes were")} made to the copy, which has {Counted.Keys(wanted.Count)} now.");
        await call.Console.Errors.FlushAsync().ConfigureAwait(false);
    }

    private static async Task<int> CompareAsync(Invocation call, Subtree source, Subtree target)
    {
        var wanted = await Exporting.ReadAsync(call, source, CancellationToken.None).ConfigureAwait(false);
        var existing = await Exporting.ReadAsync(call, target, CancellationToken.None).ConfigureAwait(false);
        var differences = Change.Between(existing, wanted, removesOthers: true);
        Exporting.WarnOfLostBytes(call, wanted);
        ChangePrinter.Print(call, differences, target.Top);
        call.Console.Errors.WriteLine(differences.Count == 0
            ? $"Both directories have the same {Counted.Keys(wanted.Count)}. {SubtreeCommands.HiddenKeys}"
            : $"{Counted.Of(differences.Count, "key differs", "keys differ")}; something else writes to one of the directories.");
        return differences.Count == 0 ? ExitCode.Done : ExitCode.ServerError;
    }

    private static NetcdClientOptions TargetOf(Invocation call)
    {
        var urls = call.Flags.Text("to");
        if (urls.Length == 0)
        {
            throw new CommandException(ExitCode.BadArguments, "Error:  --to required: client URLs of the cluster to copy to");
        }

        var timeout = Cluster.TimeoutOf(call);
        var options = CertificateFlags.AddTo(
            new NetcdClientOptions
            {
                Endpoints = EndpointList.Parse(urls),
                ConnectTimeout = timeout,
                RequestTimeout = timeout,
                Proxy = EnvironmentProxy.Find(call),
            },
            call);
        if (call.Flags.Text("to-username") is not { Length: > 0 } user)
        {
            return options;
        }

        var (name, password) = Credentials.Of(
            call, user, call.Flags.Text("to-password-file"), "NETCDCTL_TO_PASSWORD", "Password there: ");
        return options with { UserName = name, Password = password };
    }
}
