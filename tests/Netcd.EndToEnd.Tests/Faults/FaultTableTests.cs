using System.Reflection;
using Netcd.EndToEnd.Tests.Cluster;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Faults;

/// <summary>A sample of the table in tests/Netcd.FaultTest/README.md, without its times.</summary>
[Collection(ClusterCollection.Name)]
[Trait("Tier", "System")]
public sealed class FaultTableTests
{
    [Fact]
    public async Task The_clients_of_a_frozen_follower_work_again_and_lose_no_lock_or_event()
    {
        var program = typeof(FaultTableTests).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Single(static data => data.Key == "FaultTestProgram").Value!; // The project file sets it.

        var run = await ChildProcess.RunAsync(program, ["follower", "frozen", "netcd", "connected"], new Dictionary<string, string>());

        Assert.True(run.Status == 0, run.Errors);
        Assert.Matches(@"\| Follower frozen \| three .*\n\| Follower frozen \| one ", run.Output);
    }
}
