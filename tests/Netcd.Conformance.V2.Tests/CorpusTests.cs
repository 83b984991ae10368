using Netcd.Conformance.V2.Tests.Running;

namespace Netcd.Conformance.V2.Tests;

public sealed class CorpusTests
{
    public static TheoryData<string> Files => [.. CorpusFile.Names()];

    [Theory]
    [MemberData(nameof(Files))]
    public async Task Responses_match_etcd(string file)
    {
        var corpus = CorpusFile.Load(file);
        using var certificates = corpus.RequiresCertificates ? new PairCertificates(requireClientCerts: true) : null;
        await RunCorpusAsync(corpus, certificates);
    }

    [Theory]
    [InlineData("22-auth-set-up.txt")]
    public async Task Responses_over_TLS_match_etcd(string file)
    {
        using var certificates = new PairCertificates(requireClientCerts: false);
        await RunCorpusAsync(CorpusFile.Load(file), certificates);
    }

    [Fact]
    [Trait("Tier", "Release")]
    public Task Denials_over_TLS_match_etcd() => Responses_over_TLS_match_etcd("23-auth-enforced.txt");

    [Fact]
    public void The_corpus_has_at_least_400_requests()
    {
        var requests = CorpusFile.Names().SelectMany(name => CorpusFile.Load(name).Steps)
            .Count(step => step is CorpusStep.Exchange or CorpusStep.Raw or CorpusStep.Watch or CorpusStep.Await);

        Assert.True(requests >= 400, $"Only {requests} requests.");
    }

    [Fact]
    public void The_corpus_covers_exactly_the_accepted_differences()
    {
        var covered = CorpusFile.Names().SelectMany(name => CorpusFile.Load(name).Steps)
            .Select(step => step.Accepted).OfType<string>().Distinct();

        Assert.Equal(AcceptedDifference.All.Select(difference => difference.Name).Order(), covered.Order());
    }

    private static async Task RunCorpusAsync(CorpusFile corpus, PairCertificates? certificates)
    {
        using var servers = await ServerPair.StartAsync(corpus.ServerFlags, certificates);
        using var run = new CorpusRun(servers, corpus.RaftIndexDrifts, certificates);
        foreach (var step in corpus.Steps)
        {
            await run.RunStepAsync(step);
        }

        Assert.True(
            run.Differences.Count == 0,
            $"{run.Differences.Count} differences:\n\n{string.Join("\n", run.Differences)}\n{servers.Subject.Log}");
    }
}
