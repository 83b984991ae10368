using Netcd.Client.V3;
using Netcd.Client.V3.Concurrency;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Ctl.V3.Keys;
using Netcd.GoText;

namespace Netcd.Ctl.V3.Leases;

/// <summary>The commands <c>lock</c> and <c>elect</c>. SIGINT and SIGTERM release the lock or the leadership.</summary>
internal static class ConcurrencyCommands
{
    private const long DefaultTtlSeconds = 60;

    /// <summary>Fits a <see cref="TimeSpan"/>, and is more than a member grants.</summary>
    private const long TtlSecondsMax = 100_000_000_000;

    public static Command Lock { get; } = new("lock", "Acquires a named lock")
    {
        Arguments = "<lockname> [exec-command arg1 arg2 ...]",
        Flags =
        [
            new(FlagKind.Number, "ttl", "timeout for session", "10") { Unit = TimeSpan.FromSeconds(1) },
            new(FlagKind.Switch, "stop-on-loss", "Terminate the command if the lock is lost", "true") { IsOfNetcd = true },
        ],
        Run = call =>
        {
            V3Exit.Require(call.Arguments.Count > 0, "lock takes a lock name argument and an optional command to execute");
            var ttl = call.Flags.Number("ttl") is > 0 and var given ? given : DefaultTtlSeconds;
            return HoldAsync(call, value: "", ttl, program: [.. call.Arguments.Skip(1)], expired: "session expired");
        },
    };

    public static Command Elect { get; } = new("elect", "Observes and participates in leader election")
    {
        Arguments = "<election-name> [proposal]",
        Flags = [new(FlagKind.Switch, "listen, l", "observation mode")],
        Run = call => (call.Arguments.Count, call.Flags.Switch("listen")) switch
        {
            (1, true) => ObserveAsync(call),
            (2, false) => HoldAsync(call, call.Arguments[1], DefaultTtlSeconds, program: [], expired: "elect: session expired"),
            (1, false) => throw V3Exit.Usage("no proposal argument but -l not set"),
            (2, true) => throw V3Exit.Usage("proposal given but -l is set"),
            _ => throw V3Exit.Usage("elect takes one election name argument and an optional proposal argument"),
        },
    };

    /// <summary>Wins the queue, then runs the program or waits for a signal.</summary>
    private static async Task<int> HoldAsync(Invocation call, string value, long ttlSeconds, string[] program, string expired)
    {
        using var session = new V3Session(call, waitsForever: true);
        var client = await session.ConnectAsync();
        var queue = client.QueueOf(V3KeyCommands.BytesOf(call.Arguments[0]));
        var lease = await client.OpenSessionAsync(TimeSpan.FromSeconds(Math.Min(ttlSeconds, TtlSecondsMax)));
        await using var revoker = lease;
        using var stop = new CtrlCHandler(lease.Lost) { HandlesSigterm = true };
        try
        {
            var (own, first) = await queue.JoinAsync(lease.Id, V3KeyCommands.BytesOf(value), stop.Token);
            var won = await queue.WaitForTurnAsync(own, first, key => NoteKeyWithoutLease(call, key), stop.Token);
            if (won.Kvs.Count == 0)
            {
                throw V3Exit.Error(V3Exit.Failure, expired);
            }

            if (program.Length == 0)
            {
                session.Output.Print(KeyResults.Of(won));
                await Task.Delay(Timeout.Infinite, stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            else if (await ExecuteAsync(call, program, queue, won, lease.Lost) is (var exitCode, { } problem))
            {
                throw V3Exit.Error(exitCode, problem);
            }

            await queue.LeaveAsync(own, lease.Lost);
            return ExitCode.Success;
        }
        catch (OperationCanceledException)
        {
            throw V3Exit.Error(V3Exit.Failure, lease.Lost.IsCancellationRequested ? expired : "context canceled");
        }
    }

    private static void NoteKeyWithoutLease(Invocation call, V3Bytes key)
    {
        if (!call.IsEtcdctl)
        {
            call.Console.Note(
                $"Waiting for the key {GoQuote.Quote(key.Span)}, which has no lease and never expires. "
                + "Delete that key, or choose a name that has no other keys below it.");
        }
    }

    private static async Task<(int, string?)> ExecuteAsync(
        Invocation call, string[] program, LeaseKeyQueue queue, RangeResponse won, CancellationToken expired)
    {
        var key = ArgumentBytes.Decode(won.Kvs[0].Key.Span);
        Dictionary<string, string> variables = new() { ["ETCD_LOCK_KEY"] = key, ["ETCD_LOCK_REV"] = $"{won.Header.Revision}" };
        if (!call.Flags.Switch("stop-on-loss"))
        {
            using var warning = expired.Register(() => V3Session.Warn(call, "the lock was lost while the command runs", "key", key));
            return await ExternalCommand.RunAsync(program, variables, CancellationToken.None);
        }

        expired.ThrowIfCancellationRequested();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(expired);
        var watching = WaitForLossAsync(call, queue, won, stop.Token);
        var running = ExternalCommand.RunAsync(program, variables, stop.Token);
        var isLost = await Task.WhenAny(running, watching) == watching || expired.IsCancellationRequested;
        await stop.CancelAsync();
        await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var result = await running;
        return isLost ? (V3Exit.Failure, "the lock was lost, so the command was stopped; check its work before you run it again") : result;
    }

    /// <summary>Completes when the lock's key is deleted. A watch that is refused proves no loss, so only the lease counts then.</summary>
    private static async Task WaitForLossAsync(Invocation call, LeaseKeyQueue queue, RangeResponse won, CancellationToken stop)
    {
        try
        {
            await queue.WaitForDeleteAsync(won.Kvs[0], won.Header.Revision, stop);
        }
        catch (NetcdV3Exception refused)
        {
            V3Session.Warn(
                call, "the lock's key cannot be watched, so only the end of its lease stops the command", "error", refused.Message);
            await Task.Delay(Timeout.Infinite, stop);
        }
    }

    private static async Task<int> ObserveAsync(Invocation call)
    {
        using var session = new V3Session(call, waitsForever: true);
        var queue = (await session.ConnectAsync()).QueueOf(V3KeyCommands.BytesOf(call.Arguments[0]));
        using var stop = new CtrlCHandler { HandlesSigterm = true };
        try
        {
            await foreach (var leader in queue.ObserveAsync(stop.Token))
            {
                if (leader.Kvs.Count > 0)
                {
                    session.Output.Print(KeyResults.Of(leader));
                }
            }
        }
        catch (OperationCanceledException)
        {
        }

        return ExitCode.Success;
    }
}
