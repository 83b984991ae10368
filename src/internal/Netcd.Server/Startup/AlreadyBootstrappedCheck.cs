using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>Asks the other initial members whether this member has run before, which means that it lost its data directory.</summary>
/// <remarks>A member that lost its Raft state must not return under the same ID: it could vote twice in one term.</remarks>
internal sealed class AlreadyBootstrappedCheck(IClusterInquiry inquiry)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <returns>The other members that responded.</returns>
    /// <exception cref="MemberStartException">Another initial member reports that this member has run before.</exception>
    public async Task<IReadOnlyCollection<MemberRecord>> CheckAsync(
        ClusterBootstrap bootstrap, MemberOptions options, CancellationToken cancellationToken)
    {
        var self = bootstrap.Identity.Member;
        var running = new Dictionary<MemberId, MemberRecord>();
        foreach (var (initialMember, url) in bootstrap.InitialMembers.Where(initialMember => initialMember.Id != self)
            .SelectMany(initialMember => initialMember.PeerUrls, (initialMember, url) => (initialMember, url))
            .OrderBy(pair => pair.url, StringComparer.Ordinal))
        {
            var cluster = await inquiry.GetMembersAsync(url, Timeout, cancellationToken);
            if (cluster?.Members.Any(member => member.Id == self && !member.ClientUrls.IsEmpty) == true) // null: probably not started yet.
            {
                throw new MemberStartException(
                    $"member {self} has already been bootstrapped: the member at {url} knows it, but "
                    + $"{options.DataDirectory} is empty. Start it with the data directory that it had; if that is lost, "
                    + "start it once with --rejoin, which removes the member and adds it again.");
            }

            if (cluster is not null)
            {
                running[initialMember.Id] = initialMember;
            }
        }

        return running.Values;
    }
}
