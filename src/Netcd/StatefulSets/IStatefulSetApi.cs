namespace Netcd.StatefulSets;

/// <summary>What Kubernetes knows of this pod's StatefulSet. Each method throws an <see cref="IOException"/> if it cannot tell.</summary>
/// <remarks>The exception has an inner one if a retry may help, and none if the request was refused.</remarks>
internal interface IStatefulSetApi
{
    /// <summary>Returns the desired number of pods.</summary>
    Task<int> ReadReplicasAsync(CancellationToken cancellationToken);

    /// <summary>Returns the names of its volume claims by ordinal, including those that a scale-down has left.</summary>
    Task<IReadOnlyDictionary<int, string>> ListClaimsAsync(CancellationToken cancellationToken);
}
