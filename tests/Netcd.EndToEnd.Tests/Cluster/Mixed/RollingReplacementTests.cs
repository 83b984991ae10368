using Netcd.EndToEnd.Tests.Cluster.Recording;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Mixed;

/// <summary>Rolling migration of a cluster from etcd to netcd and back, while clients write.</summary>
[Collection(ClusterCollection.Name)]
public sealed class RollingReplacementTests(ITestOutputHelper output)
{
    private const int WritesBetweenSteps = 60;

    // The strict check would make each step wait until all members had been connected for five seconds.
    private static readonly ProcessClusterOptions InitialOptions =
        ProcessClusterOptions.Of(TestServers.Etcd, members: 3) with { ExtraFlags = ["--strict-reconfig-check=false"] };

    private static readonly ServerProgram[] Successors = [TestServers.Netcd, TestServers.Etcd];

    [Fact]
    public async Task New_members_replace_old_ones()
    {
        await using var cluster = await ProcessCluster.StartAsync(InitialOptions);
        await using var load = RecordedLoad.Start(cluster);
        foreach (var program in Successors)
        {
            foreach (var old in cluster.Members)
            {
                await load.WaitForWritesAsync(WritesBetweenSteps);
                await cluster.RemoveAsync(old);
                Assert.Equal(0, await old.WaitForExitAsync());
                var replacement = await cluster.AddAsync(program);
                await replacement.WaitUntilHealthyAsync();
                load.Watch(replacement);
            }

            await ReportAsync(cluster, load, program);
        }

        output.WriteLine(await load.AssertNothingLostAsync());
    }

    [Fact]
    public async Task The_other_server_takes_over_each_data_directory_in_place()
    {
        await using var cluster = await ProcessCluster.StartAsync(InitialOptions);
        await using var load = RecordedLoad.Start(cluster);
        foreach (var program in Successors)
        {
            foreach (var member in cluster.Members)
            {
                await load.WaitForWritesAsync(WritesBetweenSteps);
                await member.StopAsync();
                member.LaunchAs(program);
                await member.WaitUntilHealthyAsync();
            }

            await ReportAsync(cluster, load, program);
        }

        output.WriteLine(await load.AssertNothingLostAsync());
    }

    private async Task ReportAsync(ProcessCluster cluster, RecordedLoad load, ServerProgram program)
    {
        Assert.All(cluster.Members, member => Assert.Equal(program, member.Program));
        await cluster.WaitUntilHealthyAsync();
        output.WriteLine(
            $"all {program.Name}: at most {load.Record.TakeLongestPause().TotalMilliseconds:F0} ms without an acknowledged write");
    }
}
