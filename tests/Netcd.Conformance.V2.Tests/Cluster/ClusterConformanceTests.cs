using System.Text;
using Netcd.Conformance.V2.Tests.Comparison;
using Netcd.Conformance.V2.Tests.Running;
using static Netcd.Conformance.V2.Tests.Cluster.ClusterSteps;

namespace Netcd.Conformance.V2.Tests.Cluster;

/// <summary>Sends the same requests to a three-member etcd cluster and a three-member netcd cluster.</summary>
public sealed class ClusterConformanceTests
{
    [Fact]
    public async Task A_cluster_responds_as_an_etcd_cluster_does()
    {
        using var reference = await ClusterSide.StartAsync(ServerPair.ReferenceProgram);
        using var subject = await ClusterSide.StartAsync(ServerPair.SubjectProgram());
        var differences = new StringBuilder();

        await CompareAsync([.. Reads("L"), .. Reads("F"), .. Keys("L"), .. Keys("F")]);
        await CompareAsync([.. PeerPort("L"), .. PeerPort("F")]);
        await CompareAsync([.. RejectedChanges("L"), .. RejectedChanges("F"), .. PeerUrlUpdates("G")]);
        await CompareAsync([.. AddingAndRemoving("F"), .. AddingAndRemoving("L"), .. Reads("G")]);
        await Task.WhenAll(reference.KillAsync("L"), reference.KillAsync("G"), subject.KillAsync("L"), subject.KillAsync("G"));
        await CompareAsync(WithoutQuorum("F"));
        await Task.WhenAll(TimingOut("F").Select(step => CompareAsync([step]))); // Each takes seven seconds.

        Assert.True(differences.Length == 0, $"{differences}\n{subject.Logs}");

        async Task CompareAsync(IEnumerable<ClusterStep> steps)
        {
            foreach (var step in steps)
            {
                var responses = await Task.WhenAll(reference.RunStepAsync(step), subject.RunStepAsync(step));
                var (expected, actual) = (Format(responses[0]), Format(responses[1]));
                var isExpected = step.Accepted is null || ServerPair.IsSelfCheck
                    ? expected == actual
                    : expected != actual && responses[0].Outcome == responses[1].Outcome;
                if (!isExpected)
                {
                    lock (differences)
                    {
                        differences.Append($"{step}\netcd {expected}\nthis {actual}\n\n");
                    }
                }
            }
        }
    }

    private static string Format(ObservedResponse response)
    {
        var headers = string.Join(" | ", response.Headers.Select(header => $"{header.Name}: {header.Value}"));
        return $"{response.Outcome} [{response.Framing}] {headers}\n   "
            + $"  {response.Body.TrimEnd('\n')}{(response.Body.EndsWith('\n') ? "\\n" : "")}";
    }
}
