using Netcd.Transport.Inquiry;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Builds a member's responses to cluster queries from peers, without a peer port. The simulator also uses it.</summary>
internal static class InquiryResponses
{
    public static RemoteCluster MembersOf(Member member) => new(
        member.ClusterId,
        [
            .. member.Cluster.Members.Values.Select(row => new RemoteMember
            {
                Id = row.Id,
                Name = row.Name,
                PeerUrls = row.PeerUrls,
                ClientUrls = row.ClientUrls,
                IsLearner = row.IsLearner,
            }),
        ]);

    public static RemoteVersion VersionOf(Member member) => new(
        member.Version.Server.ToString(), member.Cluster.Version ?? "not_decided");
}
