using System.Globalization;
using Netcd.Conformance.V2.Tests.Running;
using Netcd.TestKit;

namespace Netcd.Conformance.V2.Tests;

public sealed class RandomSequenceTests
{
    private const int RequestsPerSequence = 1000;

    /// <summary>Includes a new random seed in each run. Set NETCD_SEED to replay one.</summary>
    public static TheoryData<int> Seeds =>
        Environment.GetEnvironmentVariable("NETCD_SEED") is { Length: > 0 } seed
            ? [int.Parse(seed, CultureInfo.InvariantCulture)]
            : [1, 2, CommitSeed.Value];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Responses_to_random_requests_match_etcd(int seed)
    {
        using var servers = await ServerPair.StartAsync(flags: []);
        using var run = new CorpusRun(servers, raftIndexDrifts: true);
        var steps = new RandomSteps(seed, lastIndex: () => run.LastIndex);
        for (var i = 0; i < RequestsPerSequence && run.Differences.Count == 0; i++)
        {
            await run.RunStepAsync(steps.Next());
        }

        foreach (var step in run.Differences.Count == 0 ? steps.Finish() : [])
        {
            await run.RunStepAsync(step);
        }

        Assert.True(
            run.Differences.Count == 0,
            $"Replay: NETCD_SEED={seed} dotnet test tests/Netcd.Conformance.V2.Tests\n{string.Join("\n", run.Differences)}");
    }
}
