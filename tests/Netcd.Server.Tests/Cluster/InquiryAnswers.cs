using Netcd.Transport.Inquiry;

namespace Netcd.Server.Tests.Cluster;

/// <summary>What a member tells others about its cluster, without a peer port. Also part of the simulator.</summary>
internal static class InquiryAnswers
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
