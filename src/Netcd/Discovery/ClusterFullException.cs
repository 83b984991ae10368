namespace Netcd.Discovery;

/// <summary>The cluster has reached its size, and this member is not part of it.</summary>
/// <param name="message">The error message.</param>
/// <param name="initialCluster">The members, in the format of <c>--initial-cluster</c>.</param>
internal sealed class ClusterFullException(string message, string initialCluster) : IOException(message)
{
    public string InitialCluster => initialCluster;
}
