using Netcd.Ctl.Tests.Differential;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestCollectionOrderer(typeof(Netcd.Ctl.Tests.LongestCtlTestsFirst))]

namespace Netcd.Ctl.Tests;

/// <summary>Runs the slowest test classes first, so that none is left running alone at the end.</summary>
public sealed class LongestCtlTestsFirst : ITestCollectionOrderer
{
    private static readonly string[] Longest = [nameof(SameAsEtcdctlTests), nameof(SameAsEtcdctl35Tests)];

    public IReadOnlyCollection<TTestCollection> OrderTestCollections<TTestCollection>(IReadOnlyCollection<TTestCollection> testCollections)
        where TTestCollection : ITestCollection =>
    [
        .. testCollections.OrderByDescending(
            collection => Longest.Any(name => collection.TestCollectionDisplayName.Contains($".{name} ", StringComparison.Ordinal))),
    ];
}
