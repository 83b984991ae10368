using System.Runtime.InteropServices;
using System.Text.Json;
using Netcd.Client;
using Netcd.Ctl.Tests.Differential;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Subtrees;

/// <summary>Tests <c>export</c>, <c>import</c>, <c>copy</c> and <c>ls --tree</c> against a server.</summary>
[Trait("Tier", "Integration")]
public sealed class SubtreeCommandTests : IAsyncLifetime
{
    private readonly TemporaryDirectory _directory = new();
    private ServerProcess? _server;

    private string Url => _server!.Options.ClientUrl;

    public async ValueTask InitializeAsync()
    {
        _server = await StartAsync("data");
        await SetAsync("/app/name", "x\r\ny");
        await SetAsync("/app/deep/er", "1");
        await Netcdctl.RunAtAsync(Url, "set", "--ttl", "1000", "/app/session", "s");
        await Netcdctl.RunAtAsync(Url, "mkdir", "/app/empty");
    }

    public ValueTask DisposeAsync()
    {
        _server?.Dispose();
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData("app.json")]
    [InlineData("app.yaml")]
    public async Task An_export_can_be_imported_into_another_directory(string name)
    {
        var file = _directory.Child(name);
        Assert.Equal($"4 keys of /app are in {file}.\n", (await Netcdctl.RunAtAsync(Url, "export", "/app", file)).Errors);

        await SetAsync("/copy/name", "old");
        await SetAsync("/copy/other", "kept");
        var dry = await Netcdctl.RunAtAsync(Url, "import", "--dry-run", "--delete", file, "/copy");
        Assert.Equal(
            ["- /copy/other = kept", "+ /copy/deep/er = 1", "+ /copy/empty/", "~ /copy/name = old -> x\\ny"],
            dry.Output.Split('\n')[..4]);
        Assert.Equal("5 changes would be made to /copy.\n", dry.Errors);

        Assert.Equal(
            "4 changes were made to /copy; 4 keys are as in the file.\n", (await Netcdctl.RunAtAsync(Url, "import", file, "/copy")).Errors);
        Assert.Equal(
            "0 changes were made to /copy; 4 keys are as in the file.\n", (await Netcdctl.RunAtAsync(Url, "import", file, "/copy")).Errors);
        Assert.Equal("x\r\ny\n", (await Netcdctl.RunAtAsync(Url, "get", "/copy/name")).Output);
        Assert.Matches(@"TTL: (9\d\d|1000)\n", (await Netcdctl.RunAtAsync(Url, "-o", "extended", "get", "/copy/session")).Output);
        Assert.Equal("kept\n", (await Netcdctl.RunAtAsync(Url, "get", "/copy/other")).Output);
    }

    [Fact]
    public async Task A_copy_stays_in_sync_until_interrupted_and_is_then_verified()
    {
        using var other = await StartAsync("other");
        using var destination = new NetcdClient(new Uri(other.Options.ClientUrl));
        using var copy = NetcdctlProcess.Start(["--endpoints", Url, "copy", "/app", "--to", other.Options.ClientUrl, "--to-key", "/twin"]);
        await WaitForValueAsync(destination, "/twin/deep/er", "1");

        await SetAsync("/app/name", "new");
        await Netcdctl.RunAtAsync(Url, "rm", "--recursive", "/app/deep");
        await SetAsync("/app/last", "z");
        await WaitForValueAsync(destination, "/twin/last", "z");
        copy.Signal(PosixSignal.SIGINT);

        Assert.Equal(0, await copy.WaitForExitAsync());
        Assert.EndsWith(
            "Both directories have the same 4 keys. Hidden keys, which begin with _, are left out unless they are named themselves.\n",
            copy.Errors, StringComparison.Ordinal);
        Assert.Null(await destination.Keys.FindValueAsync("/twin/deep/er"));
        Assert.Equal("new", await destination.Keys.FindValueAsync("/twin/name"));
    }

    [Theory]
    [InlineData("/app/_secret", "value\n")]
    [InlineData("/app/_locks/job", "held\n")]
    public async Task Hidden_keys_are_copied_and_exported_when_named_explicitly(string key, string value)
    {
        await SetAsync("/app/_secret", "value");
        await SetAsync("/app/_locks/job", "held");
        var top = string.Join('/', key.Split('/')[..3]);
        var file = _directory.Child("hidden.json");
        using var other = await StartAsync("other");

        var copied = await Netcdctl.RunAtAsync(Url, "copy", "--once", top, "--to", other.Options.ClientUrl);
        var exported = await Netcdctl.RunAtAsync(Url, "export", top, file);
        var imported = await Netcdctl.RunV2AtAsync(other.Options.ClientUrl, "import", file, $"{top}-again");

        Assert.True(copied.ExitCode == 0, copied.ToString());
        Assert.StartsWith("1 change was made to the copy, which has 1 key now.\nBoth directories have the same 1 key.",
            copied.Errors, StringComparison.Ordinal);
        Assert.Equal($"1 key of {top} is in {file}.\n", exported.Errors);
        Assert.Equal($"1 change was made to {top}-again; 1 key is as in the file.\n", imported.Errors);
        Assert.Equal(value, (await Netcdctl.RunV2AtAsync(other.Options.ClientUrl, "get", key)).Output);
        Assert.Equal(value,
            (await Netcdctl.RunV2AtAsync(other.Options.ClientUrl, "get", $"{top}-again{key[top.Length..]}")).Output);
    }

    [Theory]
    [InlineData("There is no key /misspelt. Nothing was changed", "/misspelt")]
    [InlineData("\"/backup\" is an unexpected argument, so nothing was done", "/app", "/backup")]
    public async Task A_mistyped_copy_deletes_nothing(string problem, params string[] arguments)
    {
        using var other = await StartAsync("other");
        Assert.Equal(0, (await Netcdctl.RunAtAsync(other.Options.ClientUrl, "set", "/misspelt/precious", "1")).ExitCode);

        var result = await Netcdctl.RunAtAsync(Url, ["copy", "--once", "--to", other.Options.ClientUrl, .. arguments]);

        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains(problem, result.Errors, StringComparison.Ordinal);
        Assert.Equal("/misspelt\n/misspelt/precious\n", (await Netcdctl.RunAtAsync(other.Options.ClientUrl, "ls", "--recursive")).Output);
    }

    [Theory]
    [InlineData("/app", "/app")]
    [InlineData("/app", "/app/copy")]
    [InlineData("/app/deep", "/")]
    public async Task A_copy_that_overlaps_its_source_is_rejected(string from, string to)
    {
        var result = await Netcdctl.RunAtAsync(Url, "copy", from, "--to", Url, "--to-key", to);

        Assert.Equal(1, result.ExitCode);
        Assert.Equal(
            $"--to leads to the same cluster, where {from} can't be copied to {to}. Name a directory beside it with --to-key.\n",
            result.Errors);
    }

    [Fact]
    public async Task Importing_the_output_of_a_failed_export_deletes_nothing()
    {
        var run = await NetcdctlProcess.ShellAsync(
            $"ctl() {{ netcdctl {string.Join(' ', Netcdctl.TimeoutFlags)} --endpoints {Url} \"$@\"; }}; ctl export /misspelt | ctl "
                + $"import --delete - /app; ctl get /app/deep/er");

        Assert.Equal("1\n", run.Output);
        Assert.Contains("- can't be imported: it is empty", run.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_copy_waits_for_a_cluster_that_is_down_and_then_catches_up()
    {
        var data = new ServerOptions { DataDir = _directory.Child("other") };
        using var destination = new NetcdClient(new Uri(data.ClientUrl));
        using var first = await ServerProcess.StartAsync(ServerProgram.Netcd(typeof(SubtreeCommandTests).Assembly), data);
        using var copy = NetcdctlProcess.Start(["--endpoints", Url, "copy", "/app", "--to", data.ClientUrl]);
        await Poll.UntilAsync("all is copied", () => copy.Errors.Contains("made to the copy", StringComparison.Ordinal));

        await first.KillAsync();
        await SetAsync("/app/name", "new");
        await Poll.UntilAsync(
            "the failure is told", () => copy.Errors.Contains("The copy waits and resumes automatically.", StringComparison.Ordinal));
        await Netcdctl.RunAtAsync(Url, "rm", "/app/deep/er");
        using var second = await ServerProcess.StartAsync(ServerProgram.Netcd(typeof(SubtreeCommandTests).Assembly), data);
        await WaitForValueAsync(destination, "/app/name", "new");
        await SetAsync("/app/last", "z");
        await WaitForValueAsync(destination, "/app/last", "z");
        copy.Signal(PosixSignal.SIGINT);

        Assert.Equal(0, await copy.WaitForExitAsync());
        Assert.Null(await destination.Keys.FindValueAsync("/app/deep/er"));
    }

    [Fact]
    public async Task A_copy_neither_begins_beside_keys_of_the_destination_nor_deletes_later_ones()
    {
        using var other = await StartAsync("other");
        using var destination = new NetcdClient(new Uri(other.Options.ClientUrl));
        await destination.Keys.SetAsync("/app/orders/1", "paid");
        var refused = await Netcdctl.RunAtAsync(Url, "copy", "/app", "--to", other.Options.ClientUrl, "--once");
        Assert.Equal((1, null), (refused.ExitCode, await destination.Keys.FindValueAsync("/app/name")));
        Assert.Contains("has 1 key that the source lacks, such as /app/orders/1.", refused.Errors, StringComparison.Ordinal);

        using var copy = NetcdctlProcess.Start("--endpoints", Url, "copy", "/app", "--to", other.Options.ClientUrl, "--to-key", "/twin");
        await Poll.UntilLoggedAsync("made to the copy", () => copy.Errors);
        await destination.Keys.SetAsync("/twin/deep/own", "mine");
        await Netcdctl.RunAtAsync(Url, "rm", "--recursive", "/app/deep"); // This makes it compare both sides again.
        await Netcdctl.RunAtAsync(Url, "rmdir", "/app/empty");
        await SetAsync("/app/last", "z");
        await WaitForValueAsync(destination, "/twin/last", "z");

        Assert.Equal(
            "/twin/deep\n/twin/deep/own\n/twin/last\n/twin/name\n/twin/session\n",
            (await Netcdctl.RunAtAsync(other.Options.ClientUrl, "ls", "--recursive", "--sort", "/twin")).Output);
    }

    [Fact]
    public async Task A_failed_import_reports_the_key_and_can_be_retried()
    {
        var file = _directory.Child("many.json");
        await File.WriteAllTextAsync(
            file, $$"""{ "name/below": "x", {{string.Join(',', Enumerable.Range(0, 100).Select(number => $"\"k/{number}\":\"v\""))}} }""");

        var failed = await Netcdctl.RunAtAsync(Url, "import", file, "/app");
        await Netcdctl.RunAtAsync(Url, "rm", "/app/name");
        var repeated = await Netcdctl.RunAtAsync(Url, "import", "-c", "3", file, "/app");

        Assert.Equal(4, failed.ExitCode);
        Assert.Matches(@"^\d+ of 101 changes are made; \+ /app/name/below = x failed\.\nError:  104: Not a directory", failed.Errors);
        Assert.EndsWith("changes were made to /app; 101 keys are as in the file.\n", repeated.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_tree_escapes_control_characters()
    {
        await SetAsync("/odd/key", "a\u001b[2Jb\tc");

        Assert.Equal("/odd\n└── key = a\\x1b[2Jb\\x09c\n", (await Netcdctl.RunAtAsync(Url, "ls", "--tree", "/odd")).Output);
    }

    [Fact]
    public async Task A_tree_is_drawn() => Assert.Equal(
        """
        /app
        ├── deep/
        │   └── er = 1
        ├── empty/
        ├── name = x\ny
        └── session = s

        """,
        (await Netcdctl.RunAtAsync(Url, "ls", "--tree", "/app")).Output);

    [Fact]
    public async Task Bench_shows_percentiles_and_leaves_nothing_behind()
    {
        var result = await Netcdctl.RunAtAsync(Url, "bench", "--seconds", "1", "--clients", "4");

        Assert.Matches(
            @"^writes +\d+ a second   median [\d.]+ ms   90% [\d.]+ ms   99% [\d.]+ ms   99.9% [\d.]+ ms   slowest [\d.]+ ms\nreads +",
            result.Output);
        Assert.Equal("/app\n", (await Netcdctl.RunAtAsync(Url, "ls", "/")).Output);
    }

    [Fact]
    public async Task Bench_removes_its_keys_when_it_is_interrupted()
    {
        using var bench = NetcdctlProcess.Start(["--endpoints", Url, "bench", "--seconds", "600"]);
        using var client = new NetcdClient(new Uri(Url));
        await Poll.UntilAsync(
            "it writes",
            async () => (await client.Keys.GetAsync("/")).Node.Nodes.FirstOrDefault(node => node.Key == "/netcdctl-bench"),
            explain: () => bench.Errors);

        bench.Signal(PosixSignal.SIGINT);

        Assert.Equal(0, await bench.WaitForExitAsync());
        Assert.Equal("/app\n", (await Netcdctl.RunAtAsync(Url, "ls", "/")).Output);
    }

    [Fact]
    public async Task Top_shows_that_all_members_are_down()
    {
        using var top = NetcdctlProcess.Start(["--endpoints", Url, "top", "--interval", "1"]);
        await Poll.UntilAsync("there is a picture", () => top.Output.Contains("leader", StringComparison.Ordinal));

        await _server!.KillAsync();

        await Poll.UntilAsync("the member is down", () => top.Output.Contains(" down\n", StringComparison.Ordinal));
        top.Signal(PosixSignal.SIGINT);
        Assert.Equal(0, await top.WaitForExitAsync());
    }

    [Fact]
    public async Task Every_command_with_output_supports_JSON()
    {
        await Netcdctl.RunAtAsync(Url, "user", "add", "jo:pw");
        await Netcdctl.RunAtAsync(Url, "role", "add", "reader");
        string[] commands =
        [
            "member list", "cluster-health", "user list", "user get jo", "role list", "role get reader",
            "role grant reader --path /x --read",
            "user grant jo --roles reader", "ls --tree /app", "get /app/name", "watch --recursive --after-index 1 /app", "top --count 1",
            "doctor", "export /app", $"copy --once --to {Url} --to-key /twin /app", "user remove jo",
        ];
        foreach (var command in commands)
        {
            var result = await Netcdctl.RunAtAsync(Url, ["--output", "json", .. command.Split(' ')]);

            Assert.True(result.ExitCode == 0 && result.Output.StartsWith('{'), $"{command}: {result}");
            using var json = JsonDocument.Parse(result.Output);
        }
    }

    private async Task<ServerProcess> StartAsync(string folder) => await ServerProcess.StartAsync(
        ServerProgram.Netcd(typeof(SubtreeCommandTests).Assembly), new ServerOptions { DataDir = _directory.Child(folder) });

    private Task<CtlResult> SetAsync(string key, string value) => Netcdctl.RunAtAsync(Url, "set", key, value);

    private static Task<string> WaitForValueAsync(NetcdClient client, string key, string value) => Poll.UntilAsync(
        $"{key} is copied",
        async () => await client.Keys.FindValueAsync(key) == value ? value : null,
        explain: () => "");
}
