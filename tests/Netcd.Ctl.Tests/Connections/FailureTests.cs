using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Connections;

public sealed class FailureTests
{
    [Theory]
    [InlineData("get", "/x")]
    [InlineData("set", "/x", "y")]
    [InlineData("member", "list")]
    [InlineData("user", "list")]
    [InlineData("cluster-health")]
    [InlineData("watch", "/x")]
    [InlineData("export", "/x")]
    [InlineData("top")]
    [InlineData("bench")]
    [InlineData("doctor")]
    public async Task An_error_names_each_endpoint_that_was_tried(params string[] command)
    {
        var (one, two) = ($"127.0.0.1:{FreePorts.Take()}", $"127.0.0.1:{FreePorts.Take()}");

        var result = await Netcdctl.RunV2AtAsync($"http://{one},http://{two}", command);

        Assert.NotEqual(0, result.ExitCode);
        Assert.All([one, two], endpoint => Assert.Contains(endpoint, result.Output + result.Errors, StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_unknown_host_is_reported_as_in_etcdctl() => Assert.Contains(
        "error #0: http://no-such-host.invalid:1: dial tcp: lookup no-such-host.invalid: no such host\n",
        (await Netcdctl.RunAtAsync("http://no-such-host.invalid:1", "ls")).Errors,
        StringComparison.Ordinal);

    [Fact]
    public async Task Each_unreachable_host_is_reported_with_its_error()
    {
        using var one = await BlackHoleHost.StartAsync();
        using var two = await BlackHoleHost.StartAsync();
        using var three = await BlackHoleHost.StartAsync();

        // The total timeout is too short for all three. On a busy machine the first may fail with a request timeout instead of a
        // connect timeout.
        var result = await Netcdctl.RunAtAsync(
            $"{one.Url},{two.Url},{three.Url}", "--timeout", "1s", "--total-timeout", "1500ms", "get", "/x", "--api", "2");

        Assert.Equal(2, result.ExitCode);
        Assert.All(
            [one, two, three], lost => Assert.Matches($"error #[0-2]: .*{lost.Url["http://".Length..]}(:| exceeded) [a-z]", result.Errors));
    }

    [Fact]
    [Trait("Tier", "Integration")]
    public async Task A_write_succeeds_when_the_first_host_is_unreachable()
    {
        using var lost = await BlackHoleHost.StartAsync();
        using var directory = new TemporaryDirectory();
        using var server = await ServerProcess.StartAsync(
            ServerProgram.Netcd(typeof(FailureTests).Assembly), new ServerOptions { DataDir = directory.Path });

        // With a trailing comma, as scripts that join a list often leave. The connect times out a tenth before the request would.
        var result = await Netcdctl.RunAtAsync(
            $"{lost.Url},{server.Options.ClientUrl},", "--timeout", "15s", "--total-timeout", "60s", "--no-sync", "set", "/x", "y");

        Assert.Equal((0, "y\n", ""), (result.ExitCode, result.Output, result.Errors));
    }

    [Fact]
    [Trait("Tier", "Integration")]
    public async Task A_member_is_reachable_over_a_Unix_socket()
    {
        using var directory = new TemporaryDirectory();
        var options = new ServerOptions { DataDir = directory.Path };
        var name = $"netcd-test:{FreePorts.Take()}"; // Relative to the working directory, as in etcd.
        using var server = await ServerProcess.StartAsync(
            ServerProgram.Netcd(typeof(FailureTests).Assembly),
            options with { Extra = ["--listen-client-urls", $"{options.ClientUrl},unix://{name}"] });

        var written = await Netcdctl.RunAtAsync($"unix://{name}", "set", "/x", "y");
        var read = await Netcdctl.RunAtAsync($"unix://{Path.GetFullPath(name)}", "--debug", "get", "/x");
        var missing = await Netcdctl.RunAtAsync("unix:///run/none.sock", "get", "/x", "--api", "2");

        Assert.Equal((0, "y\n", ""), (written.ExitCode, written.Output, written.Errors));
        Assert.Equal((0, "y\n"), (read.ExitCode, read.Output));
        Assert.Contains(
            $"curl --unix-socket {Path.GetFullPath(name)} -X GET http://localhost/v2/keys/x\n", read.Errors, StringComparison.Ordinal);
        Assert.Contains(
            "error #0: unix:///run/none.sock: there is no socket file /run/none.sock", missing.Errors, StringComparison.Ordinal);
        await server.StopAsync(); // A graceful stop removes the socket file.
    }

    [Theory]
    [InlineData("http://")]
    [InlineData("unix://")]
    [InlineData("http:")]
    [InlineData("ftp://127.0.0.1")]
    [InlineData("a b")]
    public async Task An_invalid_endpoint_is_rejected_before_any_request(string endpoint) =>
        Assert.Contains($"\"{endpoint}\" is not an endpoint", (await Netcdctl.RunAtAsync(endpoint, "ls")).Errors, StringComparison.Ordinal);
}
