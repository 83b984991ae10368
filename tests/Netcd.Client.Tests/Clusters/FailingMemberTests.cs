using Netcd.Client.Keys;
using Netcd.Client.Watching;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.Client.Tests.Clusters;

/// <summary>The v2 client at a real member that freezes or is cut off, and with credentials that change.</summary>
[Trait("Tier", "Integration")]
public sealed class FailingMemberTests
{
    private static ServerProgram Program => ServerProgram.Netcd(typeof(FailingMemberTests).Assembly);

    [Fact]
    public async Task A_watch_and_a_read_leave_a_frozen_member()
    {
        using var cluster = await RealCluster.StartAsync("netcd", members: 1);
        using var relay = new FreezingRelay(cluster.ClientUris[0].Port);
        using var writer = cluster.Connect();
        using var client = new NetcdClient(new NetcdClientOptions
        {
            Endpoints = [new Uri(relay.Url), .. cluster.ClientUris],
            RequestTimeout = Timeout.InfiniteTimeSpan,
        });
        using var deadline = new CancellationTokenSource(2 * Poll.Deadline);
        await using var changes = client.Keys.WatchAsync("/a", new WatchOptions(), deadline.Token).GetAsyncEnumerator();
        await changes.MoveNextAsync();

        relay.Freeze();
        await writer.Keys.SetAsync("/a", "1");
        var (read, next) = (client.Keys.FindValueAsync("/a", deadline.Token), changes.MoveNextAsync().AsTask());

        Assert.Equal("1", await read);
        Assert.True(await next);
        Assert.Equal("1", Assert.IsType<KeyChanged>(changes.Current).Event.Node.Value);
    }

    [Fact]
    public async Task Reads_without_a_quorum_leave_a_member_that_is_cut_off()
    {
        using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(Program, members: 3) with { HasCuttableLinks = true });
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Members.First(member => member != leader);
        using var client = new NetcdClient(new Uri(follower.Options.ClientUrl), new Uri(leader.Options.ClientUrl));
        await client.Keys.SetAsync("/a", "old");

        cluster.Network!.Isolate(follower);
        await leader.PutAsync("/a", "new");

        await Poll.UntilAsync(
            "the new value is read", async () => await client.Keys.FindValueAsync("/a") == "new" ? "" : null, () => follower.LogTail());
    }

    [Fact]
    public async Task A_running_client_takes_a_new_password_and_new_certificate_files()
    {
        using var certificates = new CertificateFolder();
        var (good, own, port) = (certificates.Good, certificates.UntrustedAuthority.Issue("own"), FreePorts.Take());
        using var server = await ServerProcess.StartAsync(Program, new ServerOptions
        {
            DataDir = certificates.Child("data"),
            SecureClientPort = port,
            Extra =
            [
                "--cert-file", good.CertFile, "--key-file", good.KeyFile, "--client-cert-auth", "--trusted-ca-file",
                certificates.Authority.File, "--bcrypt-cost", "4",
            ],
        });
        var (password, calls) = ("first", 0);
        var options = new NetcdClientOptions
        {
            Endpoints = [new Uri($"https://127.0.0.1:{port}")],
            UserName = "root",
            PasswordProvider = _ => new(Interlocked.Increment(ref calls) > 0 ? password : ""),
            ConnectTimeout = Poll.Deadline,
            RequestTimeout = 2 * Poll.Deadline,
        };
        using var client =
            new NetcdClient(options.WithCaFile(certificates.Authority.File).WithCertificateFiles(own.CertFile, own.KeyFile));
        await Assert.ThrowsAsync<ClusterUnavailableException>(() => client.Keys.GetAsync("/", new ReadOptions()));

        own.ReplaceBy(certificates.Authority.Issue("renewed"));
        await client.Auth.CreateUserAsync("root", password, roles: []);
        await client.Auth.EnableAsync();
        await client.Auth.ChangePasswordAsync("root", "second");
        password = "second";

        await client.Auth.CreateUserAsync("app", "secret", roles: []);
        Assert.Equal(2, calls);
    }
}
