using System.Net.Sockets;
using System.Text;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Lifecycle;

/// <summary>The first start in the environments that etcd's images, systemd units and charts provide.</summary>
public sealed class FirstStartTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Readiness_is_sent_to_the_systemd_notify_socket()
    {
        var path = _directory.Child("notify");
        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint(path));
        using var server = await ServerProcess.StartAsync(
            TestServers.Netcd, Options() with { Environment = new Dictionary<string, string> { ["NOTIFY_SOCKET"] = path } });

        var received = new byte[64];

        Assert.Equal("READY=1", Encoding.ASCII.GetString(received, 0, await socket.ReceiveAsync(received)));
    }

    /// <summary>It would add megabytes to an idle member (decision 9).</summary>
    [Fact]
    public async Task A_member_without_TLS_or_passwords_loads_no_OpenSSL()
    {
        using var server = await ServerProcess.StartAsync(TestServers.Netcd, Options());

        Assert.Equal(201, (await server.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/a", "value=1"))).Status);

        Assert.DoesNotContain("libcrypto", await File.ReadAllTextAsync($"/proc/{server.Id}/maps"), StringComparison.Ordinal);
    }

    /// <summary>Also on a restart, where the WAL is found through a different path.</summary>
    [Fact]
    public async Task The_data_directory_may_contain_other_files_and_the_WAL_directory()
    {
        var data = _directory.Child("data");
        Directory.CreateDirectory(Path.Combine(data, "wal"));
        await File.WriteAllTextAsync(Path.Combine(data, "version.txt"), "3.4.23/etcd2");
        using (var first = await ServerProcess.StartAsync(TestServers.Netcd, Options() with { Extra = ["--wal-dir", $"{data}/wal/"] }))
        {
            Assert.Equal(201, (await first.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/a", "value=1"))).Status);
            await Poll.UntilLoggedAsync("version.txt does not belong in the data directory", () => first.Log);
            Assert.DoesNotContain(" wal does not belong", first.Log, StringComparison.Ordinal);
            await first.StopAsync();
        }

        Directory.CreateSymbolicLink(_directory.Child("link"), data);
        using var second = await ServerProcess.StartAsync(
            TestServers.Netcd, Options() with { Extra = ["--wal-dir", _directory.Child("link/wal")] });

        Assert.Equal(200, (await second.GetAsync("/v2/keys/a")).Status);
    }

    /// <summary>The member may wait for its peers forever, and an operator who forgot the flag needs to see why.</summary>
    [Fact]
    public async Task A_member_without_a_data_dir_logs_the_default_immediately()
    {
        var options = Options();
        options = options with { InitialCluster = $"n1={options.PeerUrl},n2=http://127.0.0.1:{FreePorts.Take()}" };
        using var waiting = ChildProcess.Start(
            "/bin/sh",
            ["-c", "cd \"$0\" && exec \"$@\"", _directory.Path, TestServers.Netcd.Path, .. WithoutDataDir(options.Arguments())],
            options.Environment);

        await Poll.UntilAsync(
            "it is told", () => waiting.Errors.Contains("using default data-dir ./n1.etcd", StringComparison.Ordinal));

        Assert.DoesNotContain("ready to serve", waiting.Errors, StringComparison.Ordinal);
    }

    public static TheoryData<string> Servers => ["etcd", "netcd"];

    [Theory, MemberData(nameof(Servers))]
    public async Task A_configuration_file_replaces_all_flags(string program)
    {
        var options = Options();
        var file = _directory.Child("etcd.yml");
        await File.WriteAllTextAsync(file, $"""
            name: from-file
            data-dir: {_directory.Child("from-file")}
            listen-client-urls: {options.ClientUrl}
            advertise-client-urls: {options.ClientUrl}
            listen-peer-urls: {options.PeerUrl}
            initial-advertise-peer-urls: {options.PeerUrl}
            initial-cluster: from-file={options.PeerUrl}
            heartbeat-interval: {options.HeartbeatMs}
            election-timeout: {options.ElectionMs}
            enable-v2: true
            """);
        using var server = await ServerProcess.StartAsync(
            program == "etcd" ? TestServers.Etcd : TestServers.Netcd, options with { Extra = ["--config-file", file] });

        Assert.Equal(201, (await server.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/a", "value=1"))).Status);
        Assert.True(Directory.Exists(_directory.Child("from-file/member")));
        Assert.False(Directory.Exists(options.DataDir));
    }

    private static IEnumerable<string> WithoutDataDir(IReadOnlyList<string> arguments) => arguments.Where(
        (argument, i) => argument != "--data-dir" && arguments.ElementAtOrDefault(i - 1) != "--data-dir");

    private ServerOptions Options() => new() { DataDir = _directory.Child("data") };
}
