using System.Runtime.InteropServices;
using System.Text;
using Google.Protobuf;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.V3.Cluster;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.V3;

/// <summary>Tests what the differential test cannot compare: commands that run until a signal, start programs or take long.</summary>
[Trait("Tier", "Integration")]
public sealed class V3CommandTests(V3CtlServer server) : IClassFixture<V3CtlServer>
{
    [Fact]
    public async Task A_lock_waits_for_that_of_etcdctl_and_is_released_by_a_signal()
    {
        using var first = server.Start(ServerProgram.Etcd35Tool("etcdctl"), "lock m --ttl 600");
        await PrintsAsync(first, "m/");
        using var second = server.Start("lock m --ttl 600");
        await UntilKeysAsync("m/", count: 2);
        using var third = server.Start("lock m --ttl 600 -- sh -c 'echo $ETCD_LOCK_KEY $ETCD_LOCK_REV'");
        await UntilKeysAsync("m/", count: 3);
        Assert.Equal("", second.Output);

        first.Signal(PosixSignal.SIGTERM);
        await PrintsAsync(second, "m/");
        Assert.Equal("", third.Output);
        second.Signal(PosixSignal.SIGTERM);

        Assert.Equal((0, 0), (await second.WaitForExitAsync(), await third.WaitForExitAsync()));
        Assert.Matches("^m/[0-9a-f]+ [0-9]+\n$", third.Output);
        await UntilKeysAsync("m/", count: 0);
    }

    [Theory]
    [InlineData("lock waiting-lock", "waiting-lock/")]
    [InlineData("elect waiting-elect me", "waiting-elect/")]
    public async Task A_key_without_a_lease_is_named_and_waited_for(string line, string prefix)
    {
        await PutAsync($"{prefix}schedule", "03:00");
        using var waiting = server.Start(line);

        await Poll.UntilLoggedAsync($"Waiting for the key \"{prefix}schedule\"", () => waiting.Errors);

        Assert.Equal("", waiting.Output);
        await server.Client.DeleteAsync($"{prefix}schedule");
        await PrintsAsync(waiting, prefix);
    }

    [Fact]
    public async Task Under_the_name_etcdctl_a_lock_waits_silently_for_a_key_without_a_lease()
    {
        await PutAsync("silent/schedule", "03:00");
        var waiting = server.RunAsync("ETCDCTL_API=3 etcdctl lock silent true");
        await UntilKeysAsync("silent/", count: 2);

        await server.Client.DeleteAsync("silent/schedule");

        Assert.Equal((0, ""), ((await waiting).ExitCode, (await waiting).Errors));
    }

    [Fact]
    public async Task An_observer_prints_each_leader_and_a_waiting_candidate_withdraws()
    {
        using var first = server.Start("elect e one");
        await PrintsAsync(first, "\none\n");
        using var observer = server.Start("elect e --listen");
        await PrintsAsync(observer, "\none\n");
        using var second = server.Start("elect e two");
        await UntilKeysAsync("e/", count: 2);
        using var third = server.Start(ServerProgram.Etcd35Tool("etcdctl"), "elect e three");
        await UntilKeysAsync("e/", count: 3);

        second.Signal(PosixSignal.SIGTERM);
        Assert.Equal((1, "Error: context canceled\n"), (await second.WaitForExitAsync(), second.Errors));
        first.Signal(PosixSignal.SIGTERM);
        await PrintsAsync(third, "\nthree\n");
        await PrintsAsync(observer, "\nthree\n");

        Assert.Equal((0, first.Output + third.Output), (await first.WaitForExitAsync(), observer.Output));
    }

    [Fact]
    public async Task A_mirror_copies_and_follows_a_prefix_even_if_a_revision_exceeds_one_transaction()
    {
        await PutAsync("from/old", "x");
        using var mirror = server.Start($"make-mirror --prefix from/ --dest-prefix to/ {server.Url}");
        await UntilKeysAsync("to/old", count: 1);
        foreach (var numbers in Enumerable.Range(0, 200).Chunk(100))
        {
            await server.RunAsync("netcdctl txn", $"\n{string.Concat(numbers.Select(number => $"put from/{number} x\n"))}\n\n");
        }

        await UntilKeysAsync("to/", count: 201);

        await server.RunAsync("netcdctl del from/ --prefix");
        await PutAsync("from/new", "y");

        await UntilKeysAsync("to/new", count: 1);
        Assert.Equal("to/new\ny\n", (await server.RunAsync("netcdctl get to/ --prefix")).Output);
    }

    [Fact]
    public async Task A_mirror_copies_many_small_keys_and_large_ones_between_them()
    {
        foreach (var numbers in Enumerable.Range(0, 300).Chunk(100))
        {
            await server.RunAsync("netcdctl txn", $"\n{string.Concat(numbers.Select(number => $"put many/{number} v{number}\n"))}\n\n");
        }

        await PutAsync("many/250", new string('a', 1_000_000));
        await PutAsync("many/251", new string('b', 1_000_000));

        using var mirror = server.Start($"make-mirror --prefix many/ --dest-prefix copied/ {server.Url}");

        await UntilKeysAsync("copied/", count: 300);
        Assert.Equal(
            (await server.RunAsync("netcdctl get many/ --prefix --print-value-only")).Output,
            (await server.RunAsync("netcdctl get copied/ --prefix --print-value-only --sort-by MODIFY")).Output);
    }

    [Fact]
    public async Task A_mirror_copies_to_a_destination_that_takes_only_small_requests()
    {
        using var directory = new TemporaryDirectory();
        using var small = await ServerProcess.StartAsync(
            ServerProgram.Etcd35, new() { DataDir = directory.Child("data"), Extra = ["--max-request-bytes=2000"] });
        await Task.WhenAll(Enumerable.Range(0, 10).Select(number => PutAsync($"wide/{number}", new string('x', 1000))));

        using var mirror = server.Start($"make-mirror --prefix wide/ {small.Options.ClientUrl}");

        await Poll.UntilAsync(
            "the last key is copied",
            async () => await Netcdctl.RunAtAsync(small.Options.ClientUrl, "get", "wide/9") is { Output.Length: > 1000 } got ? got : null,
            () => mirror.Errors);
    }

    [Fact]
    public async Task An_import_with_its_arguments_swapped_names_their_order()
    {
        var run = await server.RunAsync("netcdctl import --api 3 '' keys.json");

        Assert.Equal(
            (ExitCode.BadArguments, "The name of the file is empty. It comes first, and then the key.\n"), (run.ExitCode, run.Errors));
    }

    [Fact]
    public async Task A_mirror_follows_a_transaction_that_deletes_all_keys_and_puts_one_back()
    {
        await PutAsync("zz/back", "old");
        await PutAsync("zz/gone", "old");
        using var mirror = server.Start($"make-mirror --prefix zz/ --dest-prefix copy/ {server.Url}");
        await UntilKeysAsync("copy/", count: 2);

        // Only a deletion without an end may overlap a put of its transaction.
        var txn = await server.RunAsync("netcdctl txn", "\ndel zz/ --from-key\nput zz/back new\n\n\n");
        Assert.StartsWith("SUCCESS", txn.Output, StringComparison.Ordinal);

        await UntilKeysAsync("copy/", count: 1);
        Assert.Equal("copy/back\nnew\n", (await server.RunAsync("netcdctl get copy/ --prefix")).Output);
    }

    [Fact]
    public async Task A_watch_passes_each_event_to_a_command_and_reports_progress_on_request()
    {
        var revision = (await PutAsync("w", "a \"b\"")).Header.Revision;

        var result = await NetcdctlProcess.ShellAsync(
            """
            coproc netcdctl --endpoints "$1" watch -i
            echo "watch w --rev $2 -- sh -c 'echo \$ETCD_WATCH_EVENT_TYPE \$ETCD_WATCH_KEY \$ETCD_WATCH_VALUE'" >&"${COPROC[1]}"
            for line in 1 2 3 4 5; do
                if [ $line = 5 ]; then echo progress >&"${COPROC[1]}"; fi
                read -r -t 30 text <&"${COPROC[0]}"; echo "$text"
            done
            """,
            server.Url,
            $"{revision}");

        Assert.Equal($"PUT\nw\na \"b\"\n\"PUT\" \"w\" \"a \\\"b\\\"\"\nprogress notify: {revision}\n", result.Output);
    }

    [Fact]
    public async Task Bytes_pass_through_pipes_and_are_escaped_for_a_terminal()
    {
        var piped = await NetcdctlProcess.ShellAsync(
            """
            export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=$1
            printf '\xff\0\e[2J' | netcdctl put $'b\xfe' && netcdctl get $'b\xfe' | od -An -tx1
            """,
            server.Url);
        using var output = new StringWriter();
        using var terminal = new Terminal(Stream.Null, output, TextWriter.Null) { IsOutputTerminal = true };
        await Program.RunAsync("netcdctl", ["get", "b", "--prefix", "--endpoints", server.Url], terminal, new Dictionary<string, string>());

        Assert.Equal("OK\n 62 fe 0a ff 00 1b 5b 32 4a 0a\n", piped.Output);
        Assert.Equal("b\\xfe\n\\xff\\x00\\x1b[2J\n", output.ToString());
    }

    [Fact]
    public async Task A_transaction_compares_leases()
    {
        await server.Client.Leases.GrantAsync(new LeaseGrantRequest { ID = 0x1a, TTL = 600 });
        await server.RunAsync("netcdctl put leased x --lease 1a");

        Assert.Equal("SUCCESS\n", (await server.RunAsync("netcdctl txn", "lease(\"leased\") = \"1a\"\n\n\n\n")).Output);
        Assert.Equal("FAILURE\n", (await server.RunAsync("netcdctl txn", "lease(\"leased\") = \"0\"\n\n\n\n")).Output);
    }

    [Fact]
    public async Task The_checks_report_and_delete_their_keys_and_no_others()
    {
        using var output = new StringWriter();
        using var console = new Terminal(Stream.Null, output, TextWriter.Null);
        var workload = new CheckCommands.Workload(Clients: 3, PutsPerSecond: 100, Keys: 50);
        await PutAsync("taken/k", "x");

        await CheckCommands.PerfAsync(CallOf("perf", "--auto-defrag"), workload, TimeSpan.FromMilliseconds(200));
        var exitCode = await CheckCommands.DatascaleAsync(CallOf("datascale"), workload);
        var refused = await server.RunAsync("netcdctl check perf --prefix taken/");

        Assert.Matches(
            "^Defragmenting .*\nDefragmented .*\n.*Throughput .* writes/s\n.*Slowest request took.*s\n.*Stddev .*s\n(PASS|FAIL)\n"
                + "Start data scale check for work load \\[50 key-value pairs, .*\nPASS: Approximate system memory used : .* MB.\n$",
            output.ToString());
        Assert.Equal((0, 3), (exitCode, refused.ExitCode));
        await UntilKeysAsync("/etcdctl-check", count: 0);
        await UntilKeysAsync("taken/", count: 1);

        Invocation CallOf(string name, params string[] words)
        {
            var global = new ParsedFlags([.. V3GlobalFlags.All, .. V3GlobalFlags.Extra]);
            var flags = new ParsedFlags(CheckCommands.Group.Subcommands.Single(command => command.Name == name).Flags) { Global = global };
            Assert.Null(PosixFlagParser.Parse([.. words, "--endpoints", server.Url], flags));
            return new Invocation(flags, global, console, new Dictionary<string, string>());
        }
    }

    [Fact]
    public async Task The_v2_check_finds_keys_that_are_only_in_the_log()
    {
        using var directory = new TemporaryDirectory();
        using var member = await ServerProcess.StartAsync(ServerProgram.Etcd35, new() { DataDir = directory.Child("data") });
        await Netcdctl.RunAtAsync(member.Options.ClientUrl, "set", "/_hidden", "x");
        await member.StopAsync();

        var result = await Netcdctl.RunAsync("etcdutl", ["check", "v2store", "--data-dir", directory.Child("data")], input: "");

        Assert.Equal((1, "Error: detected custom content in v2store\n"), (result.ExitCode, result.Errors));
    }

    [Theory]
    [InlineData("deleted")]
    [InlineData("revoked")]
    public async Task A_command_does_not_outlast_its_lock(string name)
    {
        using var holder = server.Start($"lock {name} --ttl 600 -- sh -c 'echo runs; exec sleep 600'");
        await PrintsAsync(holder, "runs");
        var range = Client.V3.Keys.V3KeyRange.Prefix($"{name}/");
        var key = (await server.Client.Keys.RangeAsync(new() { Key = range.Key, RangeEnd = range.End })).Kvs[0];

        await server.RunAsync(name == "deleted" ? $"netcdctl del {key.Key.ToStringUtf8()}" : $"netcdctl lease revoke {key.Lease:x}");

        Assert.Equal(1, await holder.WaitForExitAsync());
    }

    [Fact]
    public async Task The_children_of_a_script_that_has_lost_its_lock_get_the_signal_too()
    {
        using var folder = new TemporaryDirectory();
        File.WriteAllText(folder.Child("work.sh"), """trap 'echo "$1 stops"; exit' TERM; sleep 600 & echo "$1 runs"; wait""");
        File.WriteAllText(folder.Child("job.sh"), $"cd {folder.Path}; (sh work.sh orphan &); sh work.sh child; echo finished");
        using var holder = server.Start($"lock script --ttl 600 -- sh {folder.Child("job.sh")}");
        await PrintsAsync(holder, "orphan runs");
        await PrintsAsync(holder, "child runs");

        await server.RunAsync("netcdctl del --prefix script/");

        await PrintsAsync(holder, "orphan stops");
        await PrintsAsync(holder, "child stops");
        Assert.Equal(1, await holder.WaitForExitAsync());
        Assert.DoesNotContain("finished", holder.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_response_that_is_too_large_does_not_pass_for_a_refusal()
    {
        await PutAsync("large", new string('x', 5000));

        var deleted = await server.RunAsync("netcdctl --max-recv-bytes 1000 del --prev-kv large");

        Assert.Contains("the write may have been applied", deleted.Errors, StringComparison.Ordinal);
    }

    private static Task<string> PrintsAsync(ChildProcess process, string text) => Poll.UntilAsync(
        $"it prints {text}",
        () => Task.FromResult(process.Output.Contains(text, StringComparison.Ordinal) ? text : null),
        () => process.Output + process.Errors);

    private Task<PutResponse> PutAsync(string key, string value) =>
        server.Client.Keys.PutAsync(new() { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFrom(value, Encoding.UTF8) });

    private Task<string> UntilKeysAsync(string prefix, int count)
    {
        var range = Client.V3.Keys.V3KeyRange.Prefix(prefix);
        return Poll.UntilAsync(
            $"{prefix} has {count} keys",
            async () => (await server.Client.Keys.RangeAsync(new() { Key = range.Key, RangeEnd = range.End })).Count == count ? "" : null,
            explain: () => "");
    }
}
