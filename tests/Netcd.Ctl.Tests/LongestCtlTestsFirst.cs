using Netcd.Ctl.Tests.Differential;

[assembly: TestCollectionOrderer("Netcd.Ctl.Tests.LongestCtlTestsFirst", "Netcd.Ctl.Tests")]

namespace Netcd.Ctl.Tests;

/// <summary>Runs the slowest test classes first, so that none is left running alone at the end.</summary>
public sealed class LongestCtlTestsFirst : ITestCollectionOrderer
{
    private static readonly string[] Longest = [nameof(SameAsEtcdctlTests), nameof(SameAsEtcdctl35Tests)];

    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        testCollections.OrderByDescending(
            collection => Longest.Any(name => collection.DisplayName.EndsWith($".{name}", StringComparison.Ordinal)));
}
