using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Membership;

/// <summary>Validates the peer URLs of a member being added or updated, by probing what listens there.</summary>
internal sealed class PeerUrlCheck(ClusterId cluster, IClusterInquiry inquiry)
{
    private const string OfThisCluster = "a member of this cluster";

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Returns the problem with a new member's URLs, or null if none is found. Nothing should listen there yet, since a member is added
    /// before it starts.
    /// </summary>
    public async Task<string?> ValidateAddAsync(
        IReadOnlyList<string> peerUrls, ClusterView view, CancellationToken cancellationToken)
    {
        foreach (var url in peerUrls)
        {
            if (await ValidateHostAsync(url, view, cancellationToken) is { } problem)
            {
                return problem;
            }

            if (await DescribeListenerAsync(url, cancellationToken) is { } listener)
            {
                return $"{listener} listens at {url}; give the peer URL at which the new member will listen";
            }
        }

        return null;
    }

    /// <summary>Validates a member's new URLs. The member itself may already listen there, but nothing else may.</summary>
    /// <returns>The problem or null, and whether the member seems to listen there already.</returns>
    public async Task<(string? Problem, bool IsThere)> ValidateUpdateAsync(
        MemberId moving, IReadOnlyList<string> peerUrls, ClusterView view, CancellationToken cancellationToken)
    {
        var isListening = false;
        foreach (var url in peerUrls)
        {
            if (ValidateNotClientUrl(url, view) is { } problem) // A pod's name may resolve only once it runs.
            {
                return (problem, false);
            }

            var listener = await DescribeListenerAsync(url, cancellationToken);
            if (listener is not (null or OfThisCluster))
            {
                return ($"{listener} listens at {url}; give the peer URL at which member {moving} listens or will listen", false);
            }

            if (listener is not null && await FindMemberAtSameAddressAsync(moving, url, view, cancellationToken) is { } other)
            {
                return ($"{url} resolves to the address where member {other.Name} listens; give the URL of member {moving}", false);
            }

            isListening |= listener is not null;
        }

        return (null, isListening);
    }

    /// <summary>Whether a member responds at one of its registered URLs.</summary>
    public async Task<bool> IsReachableAsync(MemberRecord member, CancellationToken cancellationToken)
    {
        var responses = await Task.WhenAll(member.PeerUrls.Select(
            url => inquiry.GetMembersAsync(url, ProbeTimeout, cancellationToken)));
        return responses.Any(response => response?.Id == cluster);
    }

    /// <summary>Returns a problem if the URL is a member's client URL, or else null.</summary>
    public static string? ValidateNotClientUrl(string url, ClusterView view) =>
        view.Members.Values.FirstOrDefault(member => member.ClientUrls.Contains(url)) is { } served
            ? $"{url} is where member {served.Name} serves clients; give a peer URL"
            : null;

    private async Task<string?> ValidateHostAsync(string url, ClusterView view, CancellationToken cancellationToken)
    {
        if (ValidateNotClientUrl(url, view) is { } problem)
        {
            return problem;
        }

        return (await inquiry.ResolveAsync(url, cancellationToken)).Count > 0
            ? null
            : $"the host name of {url} does not resolve here; correct it, or add it to the name service first";
    }

    /// <summary>Describes what responds at a URL, or returns null if nothing does.</summary>
    private async Task<string?> DescribeListenerAsync(string url, CancellationToken cancellationToken)
    {
        if (await inquiry.GetMembersAsync(url, ProbeTimeout, cancellationToken) is { } found)
        {
            return found.Id == cluster ? OfThisCluster : $"a member of another cluster ({found.Id})";
        }

        return await inquiry.GetVersionAsync(url, ProbeTimeout, cancellationToken) is null
            ? null
            : "something that serves clients and not members";
    }

    private async Task<MemberRecord?> FindMemberAtSameAddressAsync(
        MemberId moving, string url, ClusterView view, CancellationToken cancellationToken)
    {
        var addresses = await inquiry.ResolveAsync(url, cancellationToken);
        foreach (var other in view.Members.Values.Where(other => other.Id != moving))
        {
            foreach (var known in other.PeerUrls)
            {
                if ((await inquiry.ResolveAsync(known, cancellationToken)).Any(addresses.Contains))
                {
                    return other;
                }
            }
        }

        return null;
    }
}
