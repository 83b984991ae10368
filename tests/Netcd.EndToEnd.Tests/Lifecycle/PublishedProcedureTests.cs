using System.Text;
using System.Text.Json.Nodes;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Fixtures;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Lifecycle;

/// <summary>What installers, scripts and monitoring agents that were written for etcd rely on.</summary>
public sealed class PublishedProcedureTests : IDisposable
{
    private static readonly string Netcdctl = ServerProgram.Netcdctl(typeof(PublishedProcedureTests).Assembly);

    private readonly CertificateFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("etcd", "etcd Version: 3.5.33\nnetcd Version: ")]
    [InlineData("netcd", "netcd Version: ")]
    public async Task The_version_begins_with_that_of_the_name_by_which_it_was_called(string name, string start)
    {
        var link = File.CreateSymbolicLink(_folder.Child(name), TestServers.Netcd.Path);

        Assert.StartsWith(start, (await RunAsync(link.FullName, "--version")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_initial_cluster_may_have_the_name_of_the_advertised_address()
    {
        var options = new ServerOptions { DataDir = _folder.Child("data") };

        using var server = await ServerProcess.StartAsync(
            TestServers.Netcd, options with { InitialCluster = $"n1=http://LOCALHOST:{options.PeerPort}" });

        Assert.Equal(200, (await server.GetAsync("/health")).Status);
    }

    [Fact]
    public async Task A_refusal_over_v3_gives_its_reason_and_keeps_the_message_where_etcd_has_one()
    {
        const string TooMany = "etcdserver: too many learner members in cluster";
        using var server = await ServerProcess.StartAsync(TestServers.Netcd, new ServerOptions { DataDir = _folder.Child("data") });
        var (first, second) = ($"http://127.0.0.1:{FreePorts.Take()}", $"http://127.0.0.1:{FreePorts.Take()}");
        var id = (ulong?)JsonNode.Parse($"{(await AddAsync(first, isLearner: false))["member"]!["ID"]}");
        var reason = $"member {id:x} at {first} was added before and has not caught up yet; start it, or remove it if its URL is wrong";

        var learner = await AddAsync(second, isLearner: true);
        var overGrpc = await RunAsync(
            "/usr/bin/env", "ETCDCTL_API=3", Netcdctl, "--endpoints", server.Options.ClientUrl, "--command-timeout=60s",
            "--dial-timeout=60s", "member", "add", "n3", "--learner", "--peer-urls", second);

        Assert.Equal((TooMany, reason), ($"{learner["message"]}", $"{learner["reason"]}"));
        Assert.EndsWith($"Reason: {reason}\nError: {TooMany}\n", overGrpc.Errors, StringComparison.Ordinal);
        Assert.Equal($"{TooMany}: {reason}", $"{(await AddAsync(second, isLearner: false))["message"]}"); // etcd would add it.
        Assert.Equal("etcdserver: Peer URLs already exists", $"{(await AddAsync(first, isLearner: false))["message"]}");

        async Task<JsonNode> AddAsync(string url, bool isLearner) => JsonNode.Parse((await server.SendAsync(RawRequest.WithForm(
            "POST", "/v3/cluster/member/add", $$"""{"peerURLs":["{{url}}"],"isLearner":{{(isLearner ? "true" : "false")}}}"""))).Body)!;
    }

    [Fact]
    public async Task Each_certificate_file_has_one_series_with_its_expiry_which_follows_a_renewal()
    {
        var expiry = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.AddDays(3).ToUnixTimeSeconds());
        var own = _folder.Authority.Issue("own", new CertificateSpec { NotAfter = expiry });
        var file = _folder.Child("odd\\\"name");
        File.CreateSymbolicLink(file, own.CertFile);
        using var server = await ServerProcess.StartAsync(TestServers.Netcd, new ServerOptions
        {
            DataDir = _folder.Child("data"),
            Extra =
            [
                "--cert-file", file, "--key-file", own.KeyFile, "--peer-cert-file", file, "--peer-key-file", own.KeyFile,
                "--peer-trusted-ca-file", _folder.Authority.File,
            ],
        });
        var before = await ReadExpiriesAsync();

        own.ReplaceBy(_folder.Authority.Issue("renewed", new CertificateSpec { NotAfter = expiry.AddDays(1) }));

        var label = $"{_folder.Path}/odd\\\\\\\"name";
        Assert.Equal([_folder.Authority.File, label], before.Keys.Order(StringComparer.Ordinal));
        Assert.Equal((expiry, expiry.AddDays(1)), (before[label], (await ReadExpiriesAsync())[label]));

        async Task<Dictionary<string, DateTimeOffset>> ReadExpiriesAsync() => (await server.GetAsync("/metrics")).Body.Split('\n')
            .Select(static line => line.Split(["{file=\"", "\"} "], StringSplitOptions.None))
            .Where(static parts => parts[0] == "netcd_certificate_expiry_timestamp_seconds")
            .ToDictionary(static parts => parts[1], static parts => DateTimeOffset.UnixEpoch.AddSeconds((double)JsonNode.Parse(parts[2])!));
    }

    [Fact]
    public async Task A_directory_of_etcd_3_7_is_whole()
    {
        using var fixture = EtcdFixture.Unpack("etcd-3.7.1-v3");

        var verify = await RunAsync(Netcdctl, "verify", "--data-dir", fixture.DataDirectories[0]);

        Assert.Equal(0, verify.Status);
    }

    [Fact]
    public async Task Verify_reports_no_fault_and_gives_no_remedy_for_a_newer_format()
    {
        using var fixture = EtcdFixture.Unpack("etcd-3.7.1-v3");
        var db = Path.Combine(fixture.DataDirectories[0], "member", "snap", "db");
        var text = await File.ReadAllTextAsync(db, Encoding.Latin1);
        await File.WriteAllTextAsync(db, text.Replace("Version3.7.0", "Version3.8.0", StringComparison.Ordinal), Encoding.Latin1);

        var verify = await RunAsync(Netcdctl, "verify", "--data-dir", fixture.DataDirectories[0]);

        Assert.Equal((5, ""), (verify.Status, verify.Output));
        Assert.Contains("has a format that this netcd does not know: it is of etcd 3.8", verify.Errors, StringComparison.Ordinal);
    }

    private static Task<ChildProcess.ExitResult> RunAsync(string program, params string[] arguments) =>
        ChildProcess.RunAsync(program, arguments, new Dictionary<string, string>());
}
