using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using Grpc.Core;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Client.V3.Watching;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.Client.V3.Tests;

/// <summary>Connections, logins and the level of protocol messages, against any server.</summary>
public abstract class V3ClientContract(SharedV3Server server) : V3ClientOnServer(server)
{
    [Fact]
    public async Task A_write_skips_endpoints_that_are_down_or_frozen()
    {
        using var frozen = new TcpListener(IPAddress.Loopback, FreePorts.Take());
        frozen.Start(); // The kernel accepts connections, but nothing responds.
        using var client = new NetcdV3Client(
            OptionsOf($"http://127.0.0.1:{FreePorts.Take()}", $"http://{frozen.LocalEndpoint}", Server.Url));

        await PutAsync(client, "a");

        Assert.Equal(1, (await GetAsync(client, "a")).Kvs.Single().Version);
    }

    [Fact]
    public async Task A_write_whose_response_is_lost_is_not_repeated_but_a_read_is()
    {
        var losses = new SemaphoreSlim(initialCount: 1);
        var client = OpenBehind(next => new InterceptingHandler(next, "", () => losses.Wait(0)), Server.Url, Server.Url);

        var failure = await Assert.ThrowsAsync<NetcdV3Exception>(() => PutAsync(client, "a"));
        losses.Release(releaseCount: 3);

        Assert.Equal((StatusCode.Unavailable, true), (failure.Status, failure.MayHaveBeenApplied));
        Assert.Equal(1, (await GetAsync(client, "a")).Kvs.Single().Version);
        Assert.Equal(0, losses.CurrentCount);
    }

    [Theory]
    [InlineData(StatusCode.InvalidArgument, V3Errors.OldAuthRevision, true)]
    [InlineData(StatusCode.Unavailable, V3Errors.NoLeader, true)]
    [InlineData(StatusCode.FailedPrecondition, V3Errors.Learner, true)]
    [InlineData(StatusCode.Unavailable, "etcdserver: request timed out", false)]
    [InlineData(StatusCode.Unknown, "context deadline exceeded", false)]
    [InlineData(StatusCode.ResourceExhausted, "etcdserver: mvcc: database space exceeded", false)]
    [InlineData(StatusCode.ResourceExhausted, "the ranges read too many keys; its writes were applied", false)]
    public async Task A_write_is_retried_only_after_a_refusal_that_rules_out_its_effect(StatusCode status, string message, bool isRetried)
    {
        var errors = new Queue<HttpResponseMessage>(
            [new() { Headers = { { "grpc-status", $"{(int)status}" }, { "grpc-message", Uri.EscapeDataString(message) } } }]);
        var client = OpenBehind(next => new ErrorInjector(errors, next), Server.Url, Server.Url);

        var failure = await Record.ExceptionAsync(() => client.PutAsync(Prefix, "1"));

        Assert.Equal(isRetried ? null : true, ((NetcdV3Exception?)failure)?.MayHaveBeenApplied);
        Assert.Equal(isRetried ? 1 : null, (await Client.GetAsync(Prefix))?.Version);
    }

    [Theory]
    [InlineData(1, null)]
    [InlineData(2, StatusCode.ResourceExhausted)]
    public async Task A_login_leaves_a_member_with_a_full_disk_unless_all_are_full(int fullMembers, StatusCode? expected)
    {
        var message = Uri.EscapeDataString("etcdserver: no space left on the device of the data directory; free some");
        var errors = new Queue<HttpResponseMessage>(Enumerable.Range(0, fullMembers).Select(_ =>
            new HttpResponseMessage { Headers = { { "grpc-status", "8" }, { "grpc-message", message } } }));
        var client = Open(OpenBehind(next => new ErrorInjector(errors, next), Server.Url, Server.Url).Options with { UserName = "app" });

        var failure = await Record.ExceptionAsync(() => client.GetAsync(Prefix));

        Assert.Equal(expected, ((NetcdV3Exception?)failure)?.Status);
    }

    [Theory]
    [InlineData(404, "text/plain", "", null, StatusCode.Unimplemented)]
    [InlineData(502, "text/html", "", null, StatusCode.Unavailable)]
    [InlineData(200, "text/html", "0000000000", "0", StatusCode.Unknown)]
    [InlineData(200, "application/grpc", "", "0", StatusCode.Unavailable)]
    [InlineData(200, "application/grpc", "0000000000", null, StatusCode.Unavailable)]
    [InlineData(200, "application/grpc", "0000000000", "8", StatusCode.ResourceExhausted)]
    [InlineData(200, "application/grpc", "0000000000", "x", StatusCode.Internal)]
    [InlineData(200, "application/grpc", "000000000208", "0", StatusCode.Unavailable)]
    [InlineData(200, "application/grpc", "0100000000", "0", StatusCode.Internal)]
    [InlineData(200, "application/grpc", "00ffffffff", "0", StatusCode.Internal)]
    [InlineData(200, "application/grpc", "00000000000000000000", "0", StatusCode.Internal)]
    public async Task A_malformed_response_is_a_failure(int http, string type, string bodyHex, string? trailer, StatusCode expected)
    {
        var response = new HttpResponseMessage((HttpStatusCode)http) { Content = new ByteArrayContent(Convert.FromHexString(bodyHex)) };
        response.Content.Headers.Add("Content-Type", type);
        if (trailer is not null)
        {
            response.TrailingHeaders.Add("grpc-status", trailer);
        }

        var client = OpenBehind(next => new ErrorInjector(new([response]), next), Server.Url);

        Assert.Equal(expected, (await Assert.ThrowsAsync<NetcdV3Exception>(() => PutAsync(client, "a"))).Status);
    }

    [Fact]
    public async Task Large_values_arrive_whole_and_too_large_ones_are_refused()
    {
        var value = RandomNumberGenerator.GetBytes(1_400_000);
        foreach (var name in "abcd")
        {
            await Client.PutAsync(Prefix + name, value);
        }

        var refusal = await Assert.ThrowsAsync<NetcdV3Exception>(() => Client.PutAsync(Prefix, new byte[8_000_000]));

        Assert.Equal((StatusCode.ResourceExhausted, false), (refusal.Status, refusal.MayHaveBeenApplied));
        Assert.Equal(4, (await Client.ListAsync(V3KeyRange.Prefix(Prefix))).Entries.Count(entry => entry.Value == value));
    }

    [Fact]
    public async Task A_write_that_reaches_no_member_times_out_and_was_not_applied()
    {
        using var client = new NetcdV3Client(OptionsOf($"http://127.0.0.1:{FreePorts.Take()}") with { Time = Clock });

        var put = PutAsync(client, "a");
        Clock.Advance(client.Options.RequestTimeout);

        var failure = await Assert.ThrowsAsync<NetcdV3Exception>(() => put);
        Assert.Equal((StatusCode.DeadlineExceeded, false), (failure.Status, failure.MayHaveBeenApplied));
    }

    [Fact]
    public async Task Pages_show_one_revision_and_keep_the_limit()
    {
        using var client = new NetcdV3Client(OptionsOf(Server.Url));
        var revision = 0L;
        foreach (var name in "abcdef")
        {
            revision = (await PutAsync(client, $"{name}")).Header.Revision;
        }

        var pages = new List<string>();
        var range = V3KeyRange.Prefix(Prefix);
        await foreach (var page in client.Keys.RangePagesAsync(new() { Key = range.Key, RangeEnd = range.End, Limit = 5 }, pageSize: 2))
        {
            Assert.Equal(revision, page.Header.Revision);
            pages.Add(string.Concat(page.Kvs.Select(NameOf)));
            await PutAsync(client, "cc");
            await client.Keys.DeleteAsync(new DeleteRangeRequest { Key = KeyOf("d") });
        }

        Assert.Equal(["ab", "cd", "e"], pages);
    }

    [Fact]
    public async Task A_watch_resumes_without_a_gap_or_a_duplicate_and_reports_a_compaction()
    {
        using var relay = new TcpRelay(Server.Port);
        using var writer = new NetcdV3Client(OptionsOf(Server.Url));
        using var client = new NetcdV3Client(OptionsOf(relay.Url));
        using var deadline = new CancellationTokenSource(Poll.Deadline);
        await PutAsync(writer, "before");
        await using var watch = Watch(client).GetAsyncEnumerator(deadline.Token);
        Assert.True(await watch.MoveNextAsync() && watch.Current.Created);

        foreach (var name in (string[])["a", "b"])
        {
            await relay.CutAsync();
            await PutAsync(writer, name);
            relay.Restore();
            Assert.True(await watch.MoveNextAsync());
            Assert.Equal([name], watch.Current.Events.Select(change => NameOf(change.Kv)));
        }

        await relay.CutAsync();
        await PutAsync(writer, "lost");
        var revision = (await PutAsync(writer, "last")).Header.Revision;
        await writer.Keys.CompactAsync(new CompactionRequest { Revision = revision });
        relay.Restore();

        var failure = await Assert.ThrowsAsync<WatchCanceledException>(async () => await watch.MoveNextAsync());
        Assert.Equal(revision, failure.CompactRevision);
    }

    [Fact]
    public async Task Keep_alive_renews_until_the_lease_is_revoked()
    {
        using var client = new NetcdV3Client(OptionsOf(Server.Url) with { Time = Clock });
        var lease = await client.Leases.GrantAsync(new LeaseGrantRequest { TTL = 300 });
        await using var renewals = client.Leases.KeepAliveAsync(lease.ID).GetAsyncEnumerator();

        for (var count = 0; count < 5; count++)
        {
            Assert.True(await renewals.MoveNextAsync());
            Assert.Equal(300, renewals.Current.TTL);
            Clock.Advance(TimeSpan.FromSeconds(100));
        }

        await client.Leases.RevokeAsync(new LeaseRevokeRequest { ID = lease.ID });
        Assert.False(await renewals.MoveNextAsync());
    }

    [Fact]
    public async Task A_snapshot_ends_with_its_hash()
    {
        using var client = new NetcdV3Client(OptionsOf(Server.Url));
        using var file = new MemoryStream();

        Assert.Equal(await client.Maintenance.SnapshotAsync(file), file.Length);

        Assert.Equal(SHA256.HashData(file.ToArray()[..^32]), file.ToArray()[^32..]);
    }

    [Fact]
    public async Task Logins_renew_over_TLS_and_a_Unix_socket_works()
    {
        using var certificates = new CertificateFolder();
        var (good, socket) = (certificates.Good, certificates.Child("socket"));
        var options = new ServerOptions { DataDir = certificates.Child("data") };
        var secure = $"https://127.0.0.1:{FreePorts.Take()}";
        using var own = await ServerProcess.StartAsync(Server.Program, options with
        {
            Extra =
            [
                "--listen-client-urls", $"{options.ClientUrl},{secure},unix://{socket}", "--bcrypt-cost", "4", "--cert-file", good.CertFile,
                "--key-file", good.KeyFile, "--client-cert-auth", "--trusted-ca-file", certificates.Authority.File,
            ],
        });
        using var certificate = X509Certificate2.CreateFromPemFile(good.CertFile, good.KeyFile);
        var tls = OptionsOf(secure) with { Authorities = [X509Certificate2.CreateFromPem(certificates.Authority.Pem)] };
        using var root = new NetcdV3Client(OptionsOf($"unix://{socket}") with { UserName = "root", Password = "secret" });
        using var client = new NetcdV3Client(tls with { Certificate = certificate, UserName = "root", Password = "secret" });
        using var wrong = new NetcdV3Client(client.Options with { Password = "wrong" });
        await root.Auth.UserAddAsync(new AuthUserAddRequest { Name = "root", Password = "secret" });
        await root.Auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "root", Role = "root" });
        using var watcher = new NetcdV3Client(root.Options);
        await using var early = Watch(watcher).GetAsyncEnumerator();
        Assert.True(await early.MoveNextAsync());
        await root.Auth.EnableAsync();
        await PutAsync(client, "a");
        while (early.Current.Events.Count == 0) // A watch from before authentication goes on.
        {
            Assert.True(await early.MoveNextAsync());
        }

        // A password change revokes the user's tokens. The first client has none yet.
        await root.Auth.UserChangePasswordAsync(new AuthUserChangePasswordRequest { Name = "root", Password = "secret" });
        await PutAsync(client, "a");
        await root.Auth.UserChangePasswordAsync(new AuthUserChangePasswordRequest { Name = "root", Password = "secret" });
        await using var watch = Watch(client).GetAsyncEnumerator();

        Assert.True(await watch.MoveNextAsync());
        Assert.Equal(2, (await GetAsync(root, "a")).Kvs.Single().Version);
        Assert.Equal(StatusCode.InvalidArgument, (await Assert.ThrowsAsync<NetcdV3Exception>(() => wrong.LoginAsync())).Status);
    }

    [Fact]
    public async Task A_proxy_tunnels_to_a_member_that_is_verified_by_its_server_name()
    {
        using var certificates = new CertificateFolder();
        var (named, good) = (certificates.Authority.Issue("member", new CertificateSpec { Hosts = ["member.test"] }), certificates.Good);
        var port = FreePorts.Take();
        using var own = await ServerProcess.StartAsync(Server.Program, new ServerOptions
        {
            DataDir = certificates.Child("data"),
            SecureClientPort = port,
            Extra =
            [
                "--cert-file", named.CertFile, "--key-file", named.KeyFile, "--client-cert-auth", "--trusted-ca-file",
                certificates.Authority.File,
            ],
        });
        using var proxy = new ConnectProxy(port);
        var files = $"CaFile={certificates.Authority.File};CertFile={good.CertFile};KeyFile={good.KeyFile};RequestTimeout=30s";
        var direct = NetcdV3ClientOptions.Parse($"127.0.0.1:{port};{files};ServerName=member.test");
        var closed = FreePorts.Take(); // Only the proxy leads from this port to the member.
        var tunneled = Open(direct with { Endpoints = [new Uri($"https://127.0.0.1:{closed}")], Proxy = new WebProxy(proxy.Url) });

        await tunneled.PutAsync("key", "1");

        Assert.Equal($"CONNECT 127.0.0.1:{closed} HTTP/1.1", proxy.RequestLine);
        Assert.Equal("1", await Open(direct).GetStringAsync("key"));
        Assert.Equal("1", await Open(direct with { ServerName = null, InsecureSkipTlsVerify = true }).GetStringAsync("key"));
        foreach (var name in (string?[])[null, "other.test"])
        {
            var refusal = new TaskCompletionSource<NetcdV3Exception>();
            var client = Open(direct with { ServerName = name, OnTransientFailure = failure => refusal.TrySetResult(failure) });
            await Task.WhenAny(client.PutAsync("key", "2"), refusal.Task);
            Assert.Contains("NameMismatch", (await refusal.Task.WaitAsync(TimeSpan.Zero)).Message, StringComparison.Ordinal);
        }
    }

    /// <summary>A health check would use up the faults that the handler has for the test's requests.</summary>
    private NetcdV3Client OpenBehind(Func<HttpMessageHandler, HttpMessageHandler> wrap, params string[] urls) =>
        Open(OptionsOf(urls) with { Wrap = wrap, HealthCheckInterval = Timeout.InfiniteTimeSpan });

    private ByteString KeyOf(string name) => ByteString.CopyFromUtf8(Prefix + name);

    private string NameOf(KeyValue key) => key.Key.ToStringUtf8()[Prefix.Length..];

    private Task<PutResponse> PutAsync(NetcdV3Client client, string name) => client.Keys.PutAsync(new PutRequest { Key = KeyOf(name) });

    private Task<RangeResponse> GetAsync(NetcdV3Client client, string name) => client.Keys.RangeAsync(new() { Key = KeyOf(name) });

    private ResumingWatch Watch(NetcdV3Client client) =>
        client.Watch(new WatchCreateRequest { Key = KeyOf(""), RangeEnd = V3KeyRange.Prefix(Prefix).End });

    /// <summary>Reads a request and returns the next prepared response instead of sending it.</summary>
    private sealed class ErrorInjector(Queue<HttpResponseMessage> errors, HttpMessageHandler next) : DelegatingHandler(next)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (!errors.TryDequeue(out var error))
            {
                return await base.SendAsync(request, cancellationToken);
            }

            await request.Content!.CopyToAsync(Stream.Null, cancellationToken);
            return error;
        }
    }
}
