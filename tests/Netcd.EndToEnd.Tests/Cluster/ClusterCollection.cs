namespace Netcd.EndToEnd.Tests.Cluster;

/// <summary>
/// Runs cluster tests serially, with no other test in parallel, because elections are sensitive to CPU load. Tests that tolerate slower
/// elections and mostly wait are not in this collection.
/// </summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class ClusterCollection
{
    public const string Name = "Clusters";
}
