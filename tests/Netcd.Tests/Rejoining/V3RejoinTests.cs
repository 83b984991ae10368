using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Host.Ports;
using Netcd.Raft;
using Netcd.Rejoining;
using Netcd.Server.Lifecycle;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.Tests.Tls;
using Netcd.Tls;

namespace Netcd.Tests.Rejoining;

/// <summary>Tests --rejoin's client at an etcd that serves no v2 API, as 3.6 and 3.7 do.</summary>
[Trait("Tier", "Integration")]
public sealed class V3RejoinTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Members_are_listed_and_changed_over_v3_with_the_login_of_its_root()
    {
        var metricsPort = FreePorts.Take();
        var options = new ServerOptions
        {
            DataDir = _directory.Child("data"),
            Extra = ["--enable-v2=false", "--bcrypt-cost=4", $"--listen-metrics-urls=http://127.0.0.1:{metricsPort}"],
        };
        using var etcd = await ServerProcess.StartAsync(ServerProgram.Etcd, options);
        await etcd.EnableRootAsync("a:b");

        using var guest = ClientOf(options.ClientPort, login: null);
        using var wrong = ClientOf(options.ClientPort, "root:c");
        using var misdirected = ClientOf(metricsPort, login: null);
        using var root = ClientOf(options.ClientPort, "root:a:b");
        string[] urls = [$"http://127.0.0.1:{FreePorts.Take()}"];

        Assert.Contains("(give --rejoin-login-file with", await ProblemAsync(guest), StringComparison.Ordinal);
        Assert.Contains("(--rejoin-login-file has no valid name:password", await ProblemAsync(wrong), StringComparison.Ordinal);
        Assert.Contains("is it a client URL?", await ProblemAsync(misdirected, isChange: false), StringComparison.Ordinal);
        Assert.Null(await root.RemoveAsync(new MemberId(1), CancellationToken.None)); // As after an attempt that timed out.
        Assert.Null(await root.AddAsync([options.PeerUrl], asStandby: false, CancellationToken.None));
        var (cluster, members) = await root.ListAsync(CancellationToken.None);
        Assert.Equal(("n1", options.PeerUrl), (Assert.Single(members).Name, members[0].PeerUrls[0]));
        Assert.Contains($"{cluster}", etcd.Log, StringComparison.Ordinal);

        Assert.Null(await root.AddAsync(urls, asStandby: false, CancellationToken.None));
        Assert.Equal(urls, (await guest.ListAsync(CancellationToken.None)).Members.Single(member => member.Name is "").PeerUrls);

        async Task<string> ProblemAsync(RejoinClient client, bool isChange = true) => (await Assert.ThrowsAsync<MemberStartException>(
            () => isChange ? client.AddAsync(urls, asStandby: false, default) : client.ListAsync(CancellationToken.None))).Message;
    }

    [Fact]
    public async Task A_change_that_v3_denies_and_v2_fails_names_the_login()
    {
        var options = new ServerOptions { DataDir = _directory.Child("data"), Extra = ["--enable-v2=true", "--bcrypt-cost=4"] };
        using var etcd = await ServerProcess.StartAsync(ServerProgram.Etcd, options);
        await etcd.EnableRootAsync("secret");
        using var guest = ClientOf(options.ClientPort, login: null);

        var reason = await guest.AddAsync([$"http://127.0.0.1:{FreePorts.Take()}"], asStandby: false, CancellationToken.None);

        Assert.Matches("(?s)returned 500.*give --rejoin-login-file with", reason);
    }

    private RejoinClient ClientOf(int port, string? login)
    {
        var (file, settings) = (_directory.Child("login"), TestSettings.FromFlags());
        File.WriteAllText(file, login);
        var tls = new TlsFileReloader(settings.ClientTls, TimeProvider.System, NullLogger.Instance);
        return new RejoinClient(
            new HostUrl("http", "127.0.0.1", port),
            new RejoinTls(tls, tls, TimeProvider.System),
            login is null ? null : LoginFile.Read("--rejoin-login-file", file),
            electionTimeout: TimeSpan.FromSeconds(1));
    }
}
