using System.Net;
using System.Threading.Channels;
using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;
using Mvccpb;
using Netcd.Embedded;
using Netcd.Testing;
using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Testing;

/// <summary>Programs that use dotnet-etcd or the JSON gateway can be tested against members in their own process.</summary>
public sealed class V3ClientTests
{
    [Fact]
    public async Task A_test_cluster_replicates_keys_and_watches_and_expires_leases()
    {
        using var timeout = new CancellationTokenSource(Poll.Deadline);
        await using var cluster = await NetcdTestCluster.StartAsync(3);
        using var writer = Connect(cluster.Endpoints[0]);
        using var reader = Connect(cluster.Endpoints[1]);
        var key = ByteString.CopyFromUtf8("colour");

        var lease = await writer.LeaseGrantAsync(new LeaseGrantRequest { TTL = 3600 });
        var put = await writer.PutAsync(new PutRequest { Key = key, Value = ByteString.CopyFromUtf8("blue"), Lease = lease.ID });
        Assert.Equal("blue", await reader.GetValAsync("colour"));

        var events = Channel.CreateUnbounded<Event>();
        await reader.WatchAsync(
            new WatchRequest { CreateRequest = new WatchCreateRequest { Key = key, StartRevision = put.Header.Revision } },
            (WatchResponse response) => response.Events.ToList().ForEach(change => events.Writer.TryWrite(change)),
            cancellationToken: timeout.Token);
        Assert.Equal(Event.Types.EventType.Put, (await events.Reader.ReadAsync(timeout.Token)).Type);

        await cluster.AdvanceAsync(TimeSpan.FromHours(2), timeout.Token);
        Assert.Equal(Event.Types.EventType.Delete, (await events.Reader.ReadAsync(timeout.Token)).Type);
    }

    [Fact]
    public async Task An_embedded_member_serves_gRPC_and_JSON_and_keeps_the_keys_while_they_are_off()
    {
        using var directory = new TemporaryDirectory();
        var options = new EmbeddedMemberOptions
        {
            DataDirectory = directory.Child("data"),
            ListenClientUrls = $"http://127.0.0.1:{FreePorts.Take()}",
            ListenPeerUrls = $"http://127.0.0.1:{FreePorts.Take()}",
        };
        await using (var member = await EmbeddedMember.StartAsync(options))
        {
            await member.Ready;
            using var client = Connect(member.Endpoints[0]);
            await client.PutAsync("a", "1");
        }

        options.EnableV3 = false;
        Assert.Equal(HttpStatusCode.NotFound, (await RangeAsync(options)).Status);
        options.EnableV3 = true;
        Assert.Contains("\"value\":\"MQ==\"", (await RangeAsync(options)).Body, StringComparison.Ordinal);
    }

    private static EtcdClient Connect(Uri endpoint) => new(endpoint.GetLeftPart(UriPartial.Authority));

    private static async Task<(HttpStatusCode Status, string Body)> RangeAsync(EmbeddedMemberOptions options)
    {
        await using var member = await EmbeddedMember.StartAsync(options);
        await member.Ready;
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var request = new StringContent("""{"key":"YQ=="}""");
        using var response = await http.PostAsync(new Uri(member.Endpoints[0], "/v3/kv/range"), request);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
