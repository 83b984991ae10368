using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Persistence;

/// <summary>Tests that a real etcd can take over netcd's data directory, with the same keys, and then behaves as netcd does.</summary>
public sealed class TakeOverTests : IDisposable
{
    private const int RequestsBefore = 150;
    private const int RequestsAfter = 100;
    private const int Seed = 5;
    private const long Lease = 77;

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(100_000, false)]
    [InlineData(20, true)]
    public async Task Etcd_and_netcd_continue_identically_from_the_same_data(int snapshotCount, bool isKilled)
    {
        var data = _directory.Child("data");
        var requests = new RandomGrpcRequests(Seed);
        using (var first = await V3Server.StartNetcdAsync(data, snapshotCount))
        {
            // Leases are listed by expiry. This one outlasts the random ones, however long each server has been up.
            await first.CallAsync(new LeaseGrantRequest { ID = Lease, TTL = 7200 });
            await first.CallAsync(new PutRequest { Key = ByteString.CopyFromUtf8("LEASED"), Lease = Lease });
            for (var i = 0; i < RequestsBefore; i++)
            {
                await first.CallAsync(requests.Next());
            }

            await (isKilled ? first.KillAsync() : first.StopAsync());
        }

        Assert.Equal(isKilled, Directory.GetFiles(Path.Combine(data, "member/snap"), "*.snap").Length > 0);
        await ChildProcess.RunAsync(Installed.Find("cp"), ["-r", data, _directory.Child("copy")], new Dictionary<string, string>());
        var starting = V3Server.StartEtcdAsync(data);
        using var netcd = await V3Server.StartNetcdAsync(_directory.Child("copy"), snapshotCount);
        using var etcd = await starting;
        await CompareAsync(new HashKVRequest());
        await CompareAsync(new RangeRequest { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0) });
        await CompareAsync(new LeaseLeasesRequest());
        Assert.Contains("TEVBU0VE", await etcd.CallAsync(new LeaseTimeToLiveRequest { ID = Lease, Keys = true }), StringComparison.Ordinal);
        for (var i = 0; i < RequestsAfter; i++)
        {
            await CompareAsync(requests.Next());
        }

        await CompareAsync(new HashKVRequest());

        async Task CompareAsync(IMessage request)
        {
            var expected = await etcd.CallAsync(request);
            var actual = await netcd.CallAsync(request);
            Assert.True(expected == actual, $"{request.Descriptor.Name} {request}\netcd  {expected}\nnetcd {actual}");
        }
    }
}
