using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.SideBySide;

/// <summary>Three netcds, with a client for each.</summary>
internal sealed class V3Cluster(int electionMs) : IDisposable
{
    public ProcessCluster Processes { get; } = ProcessCluster.Create(
        ProcessClusterOptions.Of(ServerProgram.Netcd(typeof(V3Cluster).Assembly), members: 3) with
        {
            UsesV2 = false,
            Configure = options => options with { ElectionMs = electionMs, Extra = ["--bcrypt-cost=4"] },
        });

    public V3Server[] Members { get; private set; } = [];

    public async Task StartAsync()
    {
        await Processes.LaunchAsync();
        Members = [.. Processes.Members.Select(static member => new V3Server(member.Running, ownsProcess: false))];
    }

    public void Dispose()
    {
        Array.ForEach(Members, static member => member.Dispose());
        Processes.Dispose();
    }
}
