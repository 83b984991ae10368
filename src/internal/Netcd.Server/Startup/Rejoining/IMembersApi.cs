using Netcd.Raft;
using Netcd.Server.Lifecycle;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup.Rejoining;

/// <summary>The membership calls of one API version, as a rejoining member uses them.</summary>
public interface IMembersApi
{
    /// <exception cref="MemberStartException">There is no response, or it is not from a cluster.</exception>
    Task<RemoteCluster> ListAsync(CancellationToken cancellationToken);

    /// <summary>Adds a member. Returns null on success, otherwise the reason to retry.</summary>
    /// <exception cref="MemberStartException">There is no response.</exception>
    Task<string?> AddAsync(IEnumerable<string> peerUrls, bool asStandby, CancellationToken cancellationToken);

    /// <summary>Removes a member. Returns null on success, otherwise the reason to retry.</summary>
    /// <exception cref="MemberStartException">There is no response.</exception>
    Task<string?> RemoveAsync(MemberId member, CancellationToken cancellationToken);
}
