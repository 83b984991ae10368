using System.Runtime.CompilerServices;
using Netcd.Client.Keys;
using Netcd.Client.Watching;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.V2.Watching;

/// <summary>Yields the events of the key that a command watches, until the user interrupts it.</summary>
/// <remarks>
/// As in etcdctl, the command fails if the cluster is unreachable at the start. Later outages are waited out, and no event is lost or
/// duplicated.
/// </remarks>
internal static class WatchEventReader
{
    /// <exception cref="CommandException">The cluster is unreachable, or the requested events are no longer in its history.</exception>
    public static async IAsyncEnumerable<KeyAnswer> ReadAsync(
        Invocation call, string key, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        using var interrupted = new CtrlCHandler(cancellationToken);
        using var cluster = await V2Session.OpenAsync(call);
        var currentIndex = await ReadCurrentIndexAsync(cluster, key);
        var options = new WatchOptions
        {
            Recursive = call.Flags.Switch("recursive"),
            AfterIndex = call.Flags.Number("after-index") is > 0 and var after ? (ulong)after : currentIndex,
        };

        var startsInHistory = call.Flags.Number("after-index") > 0;
        await using var changes = cluster.Client.Keys.WatchAsync(key, options, interrupted.Token).GetAsyncEnumerator(interrupted.Token);
        while (await NextAsync(changes))
        {
            switch (changes.Current)
            {
                case KeyChanged changed:
                    yield return changed.Answer;
                    break;
                case KeyResync { Loss: { } loss } when startsInHistory:
                    throw FailureMessages.ErrorOf(call, loss);
                case KeyResync resync:
                    call.Console.Note(
                        $"The cluster cleared events before this command could read them; {key} is watched again from "
                            + $"index {resync.Index} on.");
                    break;
            }

            startsInHistory = false;
        }
    }

    private static async Task<bool> NextAsync(IAsyncEnumerator<KeyChange> changes)
    {
        try
        {
            return await changes.MoveNextAsync();
        }
        catch (OperationCanceledException)
        {
            return false; // The user has interrupted the command.
        }
    }

    /// <summary>Reads the current store index, after which the watch starts.</summary>
    private static async Task<ulong> ReadCurrentIndexAsync(V2Session cluster, string key) =>
        (await cluster.SendAsync((keys, timeout) => keys.FindAsync(key, new ReadOptions(), mayBeBelowKey: true, timeout))).Index;
}
