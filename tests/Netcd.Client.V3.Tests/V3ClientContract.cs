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
using Netcd.TestKit.Time;

namespace Netcd.Client.V3.Tests;

/// <summary>What the v3 client guarantees, against any server.</summary>
public abstract class V3ClientContract(SharedV3Server server)
{
    private readonly string _prefix = $"/{Guid.NewGuid():N}/";

    [Fact]
    public async Task A_write_skips_endpoints_that_are_down_or_frozen()
    {
        using var frozen = new TcpListener(IPAddress.Loopback, FreePorts.Take());
        frozen.Start(); // The kernel accepts connections, but nothing responds.
        using var client = new NetcdV3Client(
            OptionsOf($"http://127.0.0.1:{FreePorts.Take()}", $"http://{frozen.LocalEndpoint}", server.Url));

        await PutAsync(client, "a");

        Assert.Equal(1, (await GetAsync(client, "a")).Kvs.Single().Version);
    }

    [Fact]
    public async Task A_write_whose_response_is_lost_is_not_repeated_but_a_read_is()
    {
        var losses = new SemaphoreSlim(initialCount: 1);
        using var client = new NetcdV3Client(OptionsOf(server.Url, server.Url) with { Wrap = next => new ResponseDropper(losses, next) });

        var failure = await Assert.ThrowsAsync<NetcdV3Exception>(() => PutAsync(client, "a"));
        losses.Release(releaseCount: 3);

        Assert.Equal((StatusCode.Unavailable, true), (failure.Status, failure.MayHaveBeenApplied));
        Assert.Equal(1, (await GetAsync(client, "a")).Kvs.Single().Version);
        Assert.Equal(0, losses.CurrentCount);
    }

    [Fact]
    public async Task A_write_that_reaches_no_member_times_out_and_was_not_applied()
    {
        var clock = new TestClock(DateTimeOffset.UnixEpoch);
        using var client = new NetcdV3Client(OptionsOf($"http://127.0.0.1:{FreePorts.Take()}") with { Time = clock });

        var put = PutAsync(client, "a");
        clock.Advance(client.Options.RequestTimeout);

        var failure = await Assert.ThrowsAsync<NetcdV3Exception>(() => put);
        Assert.Equal((StatusCode.DeadlineExceeded, false), (failure.Status, failure.MayHaveBeenApplied));
    }

    [Fact]
    public async Task Pages_show_one_revision_and_keep_the_limit()
    {
        using var client = new NetcdV3Client(OptionsOf(server.Url));
        var revision = 0L;
        foreach (var name in "abcdef")
        {
            revision = (await PutAsync(client, $"{name}")).Header.Revision;
        }

        var pages = new List<string>();
        var range = V3KeyRange.Prefix(_prefix);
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
        using var relay = new TcpRelay(server.Port);
        using var writer = new NetcdV3Client(OptionsOf(server.Url));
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
        var clock = new TestClock(DateTimeOffset.UnixEpoch);
        using var client = new NetcdV3Client(OptionsOf(server.Url) with { Time = clock });
        var lease = await client.Leases.GrantAsync(new LeaseGrantRequest { TTL = 300 });
        await using var renewals = client.Leases.KeepAliveAsync(lease.ID).GetAsyncEnumerator();

        for (var count = 0; count < 5; count++)
        {
            Assert.True(await renewals.MoveNextAsync());
            Assert.Equal(300, renewals.Current.TTL);
            clock.Advance(TimeSpan.FromSeconds(100));
        }

        await client.Leases.RevokeAsync(new LeaseRevokeRequest { ID = lease.ID });
        Assert.False(await renewals.MoveNextAsync());
    }

    [Fact]
    public async Task A_snapshot_ends_with_its_hash()
    {
        using var client = new NetcdV3Client(OptionsOf(server.Url));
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
        using var own = await ServerProcess.StartAsync(server.Program, options with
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
        await root.Auth.EnableAsync();
        await PutAsync(client, "a");

        // A password change revokes the user's tokens. The first client has none yet.
        await root.Auth.UserChangePasswordAsync(new AuthUserChangePasswordRequest { Name = "root", Password = "secret" });
        await PutAsync(client, "a");
        await root.Auth.UserChangePasswordAsync(new AuthUserChangePasswordRequest { Name = "root", Password = "secret" });
        await using var watch = Watch(client).GetAsyncEnumerator();

        Assert.True(await watch.MoveNextAsync());
        Assert.Equal(2, (await GetAsync(root, "a")).Kvs.Single().Version);
        Assert.Equal(StatusCode.InvalidArgument, (await Assert.ThrowsAsync<NetcdV3Exception>(() => wrong.LoginAsync())).Status);
    }

    private static NetcdV3ClientOptions OptionsOf(params string[] urls) =>
        new() { Endpoints = [.. urls.Select(url => new Uri(url))], RequestTimeout = Poll.Deadline };

    private ByteString KeyOf(string name) => ByteString.CopyFromUtf8(_prefix + name);

    private string NameOf(KeyValue key) => key.Key.ToStringUtf8()[_prefix.Length..];

    private Task<PutResponse> PutAsync(NetcdV3Client client, string name) => client.Keys.PutAsync(new PutRequest { Key = KeyOf(name) });

    private Task<RangeResponse> GetAsync(NetcdV3Client client, string name) => client.Keys.RangeAsync(new() { Key = KeyOf(name) });

    private ResumingWatch Watch(NetcdV3Client client) =>
        client.Watch(new WatchCreateRequest { Key = KeyOf(""), RangeEnd = V3KeyRange.Prefix(_prefix).End });

    /// <summary>Drops a response for each count of the semaphore.</summary>
    private sealed class ResponseDropper(SemaphoreSlim losses, HttpMessageHandler next) : DelegatingHandler(next)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            if (!await losses.WaitAsync(TimeSpan.Zero, cancellationToken))
            {
                return response;
            }

            response.Dispose();
            throw new HttpRequestException("The response was lost.", new IOException("Connection reset by peer"));
        }
    }
}
