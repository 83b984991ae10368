using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.Server.Tests.Cluster;
using Netcd.Simulation.Clients.V3;
using Netcd.TestKit.HandOver;
using Netcd.TestKit.Network;
using Netcd.Wire;
using Action = Netcd.Api.V3.Messages.DowngradeRequest.Types.DowngradeAction;

namespace Netcd.Api.V3.Tests.Calls;

/// <summary>Downgrades of clusters of netcds, and what changes with the version.</summary>
public sealed class DowngradeCallTests
{
    [Theory]
    [InlineData(7, "a")]
    [InlineData(6, "a")]
    [InlineData(7, "a", "b", "c")]
    public async Task A_downgrade_ends_by_itself_and_the_flag_does_not_undo_it(int minor, params string[] names)
    {
        await using var cluster = await BootstrapAsync(minor, names);
        var target = new Version(3, minor - 1, 0);

        Assert.Equal($"3.{minor}", await CallAsync(cluster, Action.Enable, $"3.{minor - 1}"));
        await cluster.TickUntilAsync(() => cluster.Members.All(static member => !member.Cluster.IsDowngrading), "the end of the job");
        await cluster.TickAsync(count: 50);

        Assert.All(cluster.Members, member => Assert.Equal((target, target), (member.Cluster.ParsedVersion, member.Version.Cluster)));
        foreach (var name in names)
        {
            await cluster.StopAsync(name);
            new HandOverChecker(minor: 6).Verify(cluster.DiskOf(name), "/data");
            Assert.Equal(minor == 7 ? target : null, HandOverFiles.Read(cluster.DiskOf(name), "/data").StorageVersion is { } stored
                ? new Version(stored.Major, stored.Minor, 0)
                : null);
        }
    }

    [Fact]
    public async Task A_job_outlives_a_snapshot_and_a_restart_and_can_be_canceled()
    {
        await using var cluster = await BootstrapAsync(minor: 7, "a", "b", "c");
        await cluster.StopAsync("c"); // The leader waits for every member.
        Assert.Equal("3.7", await CallAsync(cluster, Action.Cancel, ""));
        Assert.Equal("InvalidArgument", await CallAsync(cluster, Action.Enable, "3.5"));
        Assert.Equal("3.7", await CallAsync(cluster, Action.Validate, "3.6.0"));
        Assert.Equal("3.7", await CallAsync(cluster, Action.Enable, "3.6"));
        for (var i = 0; i < 12; i++)
        {
            await cluster.TickUntilDoneAsync(new InProcessV3Api(cluster["a"]).PutAsync(Put, CancellationToken.None));
        }

        await cluster.StopAsync("a");
        await cluster.RestartAsync("a");
        await cluster.PublishedAsync();

        Assert.Equal("FailedPrecondition", await CallAsync(cluster, Action.Enable, "3.6"));
        Assert.Equal("3.7", await CallAsync(cluster, Action.Cancel, ""));
        Assert.Equal((false, "3.7.0"), (cluster["a"].Cluster.IsDowngrading, cluster["a"].Cluster.Version));
    }

    [Theory]
    [InlineData(6, 2)]
    [InlineData(7, 1)]
    public async Task A_transaction_whose_range_fails_writes_only_before_3_7(int minor, long revision)
    {
        await using var cluster = await BootstrapAsync(minor, "a");
        var range = new RangeRequest { Key = Put.Key, Revision = 99 };
        var txn = new TxnRequest { Success = { new RequestOp { RequestPut = Put }, new RequestOp { RequestRange = range } } };

        // Past the check that precedes a proposal, as in a race.
        await cluster.TickUntilDoneAsync(
            cluster["a"].Proposals.ProposeRequestAsync(EntryKind.Txn, txn.ToByteArray(), int.MaxValue, CancellationToken.None).AsTask());

        Assert.Equal(revision, cluster["a"].V3.Store.CurrentRevision);
    }

    private static PutRequest Put => new() { Key = ByteString.CopyFromUtf8("k") };

    private static async Task<RunningCluster> BootstrapAsync(int minor, params string[] names)
    {
        var cluster = await RunningCluster.BootstrapAsync(
            options => options with { ServesV3 = true, RequestedVersion = new Version(3, minor), SnapshotCount = 5 }, names);
        cluster.Network.Status = MemoryNetwork.NetcdStatus;
        await cluster.TickAsync(count: 105); // Until the peers are probed again, and known as netcds.
        await cluster.TickUntilAsync(() => cluster.Members.All(member => member.Cluster.ParsedVersion?.Minor == minor), "the version");
        return cluster;
    }

    /// <summary>Returns the version in the response, or the status code.</summary>
    private static async Task<string> CallAsync(RunningCluster cluster, Action action, string version)
    {
        try
        {
            return (await cluster.TickUntilDoneAsync(new InProcessV3Api(cluster["a"]).CallAsync<DowngradeResponse>(
                new DowngradeRequest { Action = action, Version = version }, CancellationToken.None))).Version;
        }
        catch (RpcException refused)
        {
            return refused.StatusCode.ToString();
        }
    }
}
