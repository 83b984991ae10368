using Netcd.Conformance.V2.Tests.Running;

namespace Netcd.Conformance.V2.Tests;

public sealed class PermissionConformanceTests
{
    [Fact]
    public Task Responses_match_etcd_for_every_request_of_a_user_with_two_roles() => CompareAsync(PermissionSteps.Of("several"));

    [Fact]
    [Trait("Tier", "Release")]
    public Task Responses_match_etcd_for_every_user_and_request() => CompareAsync(PermissionSteps.All());

    private static async Task CompareAsync(IEnumerable<CorpusStep> steps)
    {
        using var certificates = new PairCertificates(requireClientCerts: true);
        using var servers = await ServerPair.StartAsync(["--client-cert-auth"], certificates);
        using var run = new CorpusRun(servers, raftIndexDrifts: true, certificates);
        foreach (var step in steps)
        {
            await run.RunStepAsync(step);
        }

        Assert.True(run.Differences.Count == 0, $"{run.Differences.Count} differences:\n\n{string.Join("\n", run.Differences)}");
    }
}
