using Netcd.Server.Options;
using Netcd.Transport.Inquiry;

namespace Netcd.StatefulSets;

/// <summary>The other pods of the StatefulSet.</summary>
internal interface ISiblings
{
    /// <summary>Asks a pod at its peer URL what it is.</summary>
    Task<SiblingState> ProbeAsync(StatefulSetPod pod, CancellationToken cancellationToken);

    /// <summary>Adds this pod to a running cluster, in place of its former self, and returns the options to join with.</summary>
    /// <exception cref="IOException">The cluster did not admit it this time.</exception>
    Task<MemberOptions> RegisterAsync(string clientUrl, CancellationToken cancellationToken);
}

/// <summary>What a pod has responded.</summary>
/// <param name="Pod">The pod.</param>
/// <param name="Cluster">Its cluster, if it is a running member.</param>
/// <param name="IsEmpty">Whether it waits without any data, or with the data of a removed member; null if it does not say so.</param>
internal sealed record SiblingState(StatefulSetPod Pod, RemoteCluster? Cluster = null, bool? IsEmpty = null);
