using Netcd.EndToEnd.Tests.Chaos;
using Netcd.EndToEnd.Tests.Faults;
using Netcd.EndToEnd.Tests.Installing;
using Netcd.EndToEnd.Tests.Setups;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestCollectionOrderer(typeof(Netcd.EndToEnd.Tests.LongestFirst))]

namespace Netcd.EndToEnd.Tests;

/// <summary>Starts the slowest test classes first, so that none of them is left running alone at the end.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    private static readonly string[] Longest =
        [nameof(PublishedSetupStartTests), nameof(ChaosTests), nameof(InstallingTests), nameof(KillTests), nameof(ManyConnectionsTests)];

    public IReadOnlyCollection<TTestCollection> OrderTestCollections<TTestCollection>(IReadOnlyCollection<TTestCollection> testCollections)
        where TTestCollection : ITestCollection =>
    [
        .. testCollections.OrderByDescending(
            collection => Longest.Any(name => collection.TestCollectionDisplayName.Contains($".{name} ", StringComparison.Ordinal))),
    ];
}
