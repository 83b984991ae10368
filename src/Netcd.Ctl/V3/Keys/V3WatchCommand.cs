using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Client.V3.Watching;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.GoText;

namespace Netcd.Ctl.V3.Keys;

/// <summary>The v3 <c>watch</c> command.</summary>
internal static class V3WatchCommand
{
    private const string BadCount = "bad number of arguments";
    private const string RangeAndPrefix = "`range_end` and `--prefix` are mutually exclusive";

    public static Command Command { get; } = new("watch", "Watches events stream on keys or prefixes")
    {
        Arguments = "[options] [key or prefix] [range_end] [--] [exec-command arg1 arg2 ...]",
        Flags =
        [
            new(FlagKind.Switch, "interactive, i", "Interactive mode"),
            new(FlagKind.Switch, "prefix", "Watch on a prefix if prefix is set"),
            new(FlagKind.Number, "rev", "Revision to start watching") { AlsoCalled = "revision" },
            new(FlagKind.Switch, "prev-kv", "get the previous key-value pair before the event happens"),
            new(FlagKind.Switch, "progress-notify", "get periodic watch progress notification from server"),
        ],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(Invocation call)
    {
        var end = call.Variable("ETCDCTL_WATCH_RANGE_END");
        V3Exit.Require(
            end.Length == 0 || call.Variable("ETCDCTL_WATCH_KEY").Length > 0,
            $"ETCDCTL_WATCH_KEY is empty but got ETCDCTL_WATCH_RANGE_END={GoStrings.Quote(end)}");
        var (keys, program) = call.Flags.Switch("interactive") ? ([], []) : SplitArguments(call, call.Flags);
        using var session = new V3Session(call, waitsForever: true);
        var client = await session.ConnectAsync();
        if (call.Flags.Switch("interactive"))
        {
            return await InteractAsync(call, session, client);
        }

        if (ProblemOf(keys, call.Flags) is { } problem)
        {
            throw V3Exit.Usage(problem);
        }

        await PrintAsync(call, session, Watch(client, keys, call.Flags), program, new(), CancellationToken.None);
        throw V3Exit.Error(V3Exit.Interrupted, "watch is canceled by the server");
    }

    /// <summary>Reads <c>watch</c> and <c>progress</c> requests, one per line, until the input ends or a command fails.</summary>
    private static async Task<int> InteractAsync(Invocation call, V3Session session, NetcdV3Client client)
    {
        var (input, watches) = (new LineReader(call.Console.Input), new List<ResumingWatch>());
        var printers = new List<Task>();
        using var stop = new CancellationTokenSource();
        try
        {
            while (await ReadAsync(input, printers) is { } line)
            {
                switch (GoStrings.SplitWords(line))
                {
                    case []:
                        Report(call, $"Invalid command: {line} (watch and progress supported)");
                        break;
                    case ["watch"] when call.Variable("ETCDCTL_WATCH_KEY").Length == 0:
                        Report(call, $"Invalid command {line} (command type or key is not provided)");
                        break;
                    case ["watch", .. var words]:
                        await StartAsync(line, words);
                        break;
                    case ["progress", ..]:
                        await Task.WhenAll(watches.Select(watch => watch.RequestProgressAsync()));
                        break;
                    default:
                        Report(call, $"Invalid command {line} (only support watch)");
                        break;
                }
            }

            throw V3Exit.Error(V3Exit.InvalidInput, "error reading watch request line: EOF");
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(printers).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task StartAsync(string line, string[] words)
        {
            var flags = new ParsedFlags(Command.Flags);
            var syntax = PosixFlagParser.Parse(words, flags);
            V3Exit.Require(syntax is null, syntax ?? "");
            var (keys, program) = SplitArguments(call, flags);
            if (ProblemOf(keys, flags) is { } problem)
            {
                Report(call, $"Invalid command {line} ({problem})");
                return;
            }

            var created = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            watches.Add(Watch(client, keys, flags));
            printers.Add(PrintAsync(call, session, watches[^1], program, created, stop.Token));
            await Task.WhenAny(created.Task, printers[^1]);
        }
    }

    /// <summary>Waits for the next line, and rethrows the failure of any watch meanwhile.</summary>
    private static async Task<string?> ReadAsync(LineReader input, List<Task> printers)
    {
        var reading = input.ReadAsync();
        while (await Task.WhenAny([.. printers, reading]) is var finished && finished != reading)
        {
            printers.Remove(finished);
            await finished;
        }

        return await reading;
    }

    private static (string[] Keys, string[] Program) SplitArguments(Invocation call, ParsedFlags flags)
    {
        string[] all = [.. flags.Arguments];
        var dashes = flags.ArgumentsBeforeDashes ?? all.Length;
        V3Exit.Require(flags.ArgumentsBeforeDashes != all.Length, $"{BadCount} (found separator --, but no commands)");
        if (call.Variable("ETCDCTL_WATCH_KEY") is not { Length: > 0 } key)
        {
            return (all[..dashes], all[dashes..]);
        }

        V3Exit.Require(dashes == 0, $"{BadCount} (found conflicting environment key)");
        return (call.Variable("ETCDCTL_WATCH_RANGE_END") is { Length: > 0 } end ? [key, end] : [key], all);
    }

    private static string? ProblemOf(string[] keys, ParsedFlags flags) =>
        keys.Length == 0 ? BadCount : keys.Length == 2 && flags.Switch("prefix") ? RangeAndPrefix : null;

    private static V3KeyRange RangeOf(string[] keys, ParsedFlags flags)
    {
        var key = V3KeyCommands.BytesOf(keys[0]);
        return flags.Switch("prefix") ? V3KeyRange.Prefix(key) : new(key, V3KeyCommands.BytesOf(keys is [_, var end] ? end : ""));
    }

    private static ResumingWatch Watch(NetcdV3Client client, string[] keys, ParsedFlags flags)
    {
        var range = RangeOf(keys, flags);
        var watch = client.Watch(new WatchCreateRequest
        {
            Key = range.Key,
            RangeEnd = range.End,
            StartRevision = flags.Number("rev"),
            PrevKv = flags.Switch("prev-kv"),
            ProgressNotify = flags.Switch("progress-notify"),
        });
        watch.FailsWithoutLeader = true;
        return watch;
    }

    /// <summary>Prints responses until the server cancels the watch.</summary>
    private static async Task PrintAsync(
        Invocation call, V3Session session, ResumingWatch watch, string[] program, TaskCompletionSource created, CancellationToken stop)
    {
        try
        {
            await foreach (var response in watch.WithCancellation(stop))
            {
                if (response.Created)
                {
                    created.TrySetResult();
                    continue;
                }

                if (response.Events.Count == 0)
                {
                    session.Output.Print($"progress notify: {response.Header.Revision}");
                }

                session.Output.Print(KeyResults.Of(response));
                foreach (var change in program.Length > 0 ? response.Events : [])
                {
                    await ExecuteAsync(program, response.Header.Revision, change);
                }
            }
        }
        catch (NetcdV3Exception failure)
        {
            var canceled = failure as WatchCanceledException;
            Report(call, $"watch was canceled ({canceled?.Message ?? V3Session.Describe(failure)})");
            session.Output.Print(KeyResults.Of(canceled is { CompactRevision: not 0 } ? canceled.Response : new() { Canceled = true }));
        }
    }

    private static async Task ExecuteAsync(string[] program, long revision, Event change)
    {
        var variables = new Dictionary<string, string>
        {
            ["ETCD_WATCH_REVISION"] = $"{revision}",
            ["ETCD_WATCH_EVENT_TYPE"] = $"\"{KeyResults.TypeOf(change)}\"",
            ["ETCD_WATCH_KEY"] = GoQuote.Quote(change.Kv.Key.Span),
            ["ETCD_WATCH_VALUE"] = GoQuote.Quote(change.Kv.Value.Span),
        };
        var (_, problem) = await ExternalCommand.RunAsync(program, variables, CancellationToken.None);
        if (problem is not null)
        {
            throw new CommandException(V3Exit.Failure, $"command [{string.Join(' ', program.Select(GoStrings.Quote))}] error ({problem})");
        }
    }

    private static void Report(Invocation call, string line)
    {
        lock (call.Console.Errors)
        {
            call.Console.Note(line);
        }
    }
}
