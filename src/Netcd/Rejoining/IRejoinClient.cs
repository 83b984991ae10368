using System.Collections.Immutable;
using Netcd.Raft;
using Netcd.Server.Lifecycle;

namespace Netcd.Rejoining;

/// <summary>The membership API of a running cluster, as a rejoining member uses it.</summary>
internal interface IRejoinClient
{
    /// <summary>Checks connectivity. Returns null on success, otherwise the reason to retry.</summary>
    Task<string?> PingAsync(CancellationToken cancellationToken);

    /// <exception cref="MemberStartException">There is no response, or it is not from a cluster.</exception>
    Task<(ClusterId Cluster, ImmutableArray<ListedMember> Members)> ListAsync(CancellationToken cancellationToken);

    /// <summary>Adds a member. Returns null on success, otherwise the reason to retry.</summary>
    /// <exception cref="MemberStartException">There is no response.</exception>
    Task<string?> AddAsync(IEnumerable<string> peerUrls, CancellationToken cancellationToken);

    /// <summary>Removes a member. Returns null on success, otherwise the reason to retry.</summary>
    /// <exception cref="MemberStartException">There is no response.</exception>
    Task<string?> RemoveAsync(MemberId member, CancellationToken cancellationToken);
}
