using System.Runtime.InteropServices;
using Netcd.EndToEnd.Tests.Cluster;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Proxying;

/// <summary><c>gateway start</c>: a TCP proxy with one address in front of all members.</summary>
[Collection(ClusterCollection.Name)]
public sealed class GatewayTests
{
    public static TheoryData<string> Servers => ["etcd", "netcd"];

    [Theory, MemberData(nameof(Servers))]
    public async Task Connections_go_to_a_reachable_member(string server)
    {
        using var directory = new TemporaryDirectory();
        using var first = await StartMemberAsync(directory, "first");
        using var second = await StartMemberAsync(directory, "second");
        var port = FreePorts.Take();
        using var gateway = Start(
            server, "--endpoints", $"127.0.0.1:{first.Options.ClientPort},127.0.0.1:{second.Options.ClientPort}", "--listen-addr",
            $"127.0.0.1:{port}");
        await Poll.UntilAsync("it takes connections", () => CanConnectAsync(port), () => gateway.Errors);

        Assert.Equal(["first", "second"], await NamesAsync(port));
        await first.KillAsync();
        Assert.Equal(["second"], await NamesAsync(port));

        gateway.Signal(PosixSignal.SIGTERM);
        Assert.Equal(143, await gateway.WaitForExitAsync());
    }

    /// <summary>The SIGHUP that logrotate sends to members also reaches a gateway on the same machine.</summary>
    [Fact]
    public async Task SIGHUP_does_not_stop_the_gateway()
    {
        var port = FreePorts.Take();
        using var gateway = Start("netcd", "--endpoints", "127.0.0.1:1", "--listen-addr", $"127.0.0.1:{port}");
        await Poll.UntilAsync("it takes connections", () => CanConnectAsync(port), () => gateway.Errors);

        gateway.Signal(PosixSignal.SIGHUP);
        gateway.Signal(PosixSignal.SIGTERM);

        Assert.Equal(143, await gateway.WaitForExitAsync());
    }

    [Fact]
    public async Task Flags_may_come_before_start()
    {
        var (member, port) = ($"127.0.0.1:{FreePorts.Take()}", FreePorts.Take());
        using var gateway = ChildProcess.Start(
            TestServers.Netcd.Path, ["gateway", "--endpoints", member, "start", $"--listen-addr=127.0.0.1:{port}"],
            new Dictionary<string, string>());

        await Poll.UntilAsync("it takes connections", () => CanConnectAsync(port), () => gateway.Output + gateway.Errors);
        await Poll.UntilAsync("it names the member", () => gateway.Errors.Contains(member, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("--endpoints", "a:b:c")]
    [InlineData("--retry-delay", "soon")]
    [InlineData("--listen-addr", "127.0.0.1:2379")]
    public async Task An_invalid_flag_value_is_reported(string flag, string value)
    {
        using var gateway = Start("netcd", flag, value);

        Assert.Equal(1, await gateway.WaitForExitAsync());
        Assert.Contains(value, gateway.Errors, StringComparison.Ordinal);
    }

    private static ChildProcess Start(string server, params string[] arguments) => ChildProcess.Start(
        (server == "etcd" ? TestServers.Etcd : TestServers.Netcd).Path, ["gateway", "start", .. arguments],
        new Dictionary<string, string>());

    private static Task<ServerProcess> StartMemberAsync(TemporaryDirectory directory, string name) =>
        ServerProcess.StartAsync(TestServers.Netcd, new ServerOptions { Name = name, DataDir = directory.Child(name) });

    private static async Task<string?> CanConnectAsync(int port)
    {
        try
        {
            using var connection = await RawConnection.OpenAsync(port);
            return "yes";
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>Opens ten connections and returns the names of the members that respond.</summary>
    private static async Task<IEnumerable<string>> NamesAsync(int port)
    {
        var names = new SortedSet<string>(StringComparer.Ordinal);
        for (var i = 0; i < 10; i++)
        {
            using var connection = await RawConnection.OpenAsync(port);
            var body = (await connection.ExchangeAsync(RawRequest.Get("/v2/stats/self"))).Body;
            names.Add(body.Split("\"name\":\"")[1].Split('"')[0]);
        }

        return names;
    }
}
