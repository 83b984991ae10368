using Netcd.EndToEnd.Tests.Chaos;
using Netcd.EndToEnd.Tests.Faults;
using Netcd.EndToEnd.Tests.Installing;
using Netcd.EndToEnd.Tests.Setups;

[assembly: TestCollectionOrderer("Netcd.EndToEnd.Tests.LongestFirst", "Netcd.EndToEnd.Tests")]

namespace Netcd.EndToEnd.Tests;

/// <summary>Starts the slowest test classes first, so that none of them is left running alone at the end.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    private static readonly string[] Longest =
        [nameof(PublishedSetupStartTests), nameof(ChaosTests), nameof(InstallingTests), nameof(KillTests), nameof(ManyConnectionsTests)];

    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        testCollections.OrderByDescending(
            collection => Longest.Any(name => collection.DisplayName.EndsWith($".{name}", StringComparison.Ordinal)));
}
