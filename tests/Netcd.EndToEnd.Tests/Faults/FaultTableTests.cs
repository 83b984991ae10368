using System.Reflection;
using Netcd.EndToEnd.Tests.Cluster;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Faults;

/// <summary>A sample of the table in docs/client-faults.md, without its times.</summary>
[Collection(ClusterCollection.Name)]
[Trait("Tier", "System")]
public sealed class FaultTableTests
{
    [Fact]
    public async Task With_a_frozen_leader_every_kind_of_client_works_again_and_loses_no_lock_or_event()
    {
        var program = typeof(FaultTableTests).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Single(static data => data.Key == "FaultTestProgram").Value!; // The project file sets it.

        var run = await ChildProcess.RunAsync(program, ["leader", "frozen", "netcd"], new Dictionary<string, string>());

        Assert.True(run.Status == 0, run.Errors);
        Assert.Matches(@"\| Leader frozen \| three .*\n\| Leader frozen \| one ", run.Output);
    }
}
