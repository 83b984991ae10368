using Netcd.Raft;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Cluster;

/// <summary>Who has responded to a <see cref="ClusterProbe"/>, and what each lists, in the order of the URLs.</summary>
internal sealed record MemberLists(IReadOnlyList<(string Url, RemoteCluster Cluster)> Responses)
{
    public IEnumerable<RemoteCluster> Clusters => Responses.Select(static response => response.Cluster);

    /// <summary>The rows of all lists.</summary>
    public IEnumerable<RemoteMember> Listed => Clusters.SelectMany(static cluster => cluster.Members);

    /// <summary>The rows of the first list.</summary>
    public IReadOnlyList<RemoteMember> Members => Clusters.FirstOrDefault()?.Members ?? [];

    public string? FirstUrl => Responses is [var first, ..] ? first.Url : null;

    public static MemberRecord RecordOf(RemoteMember row) =>
        new() { Id = row.Id, Name = row.Name, PeerUrls = row.PeerUrls, IsLearner = row.IsLearner };

    public MemberLists Where(Func<RemoteCluster, bool> matches) => new([.. Responses.Where(response => matches(response.Cluster))]);

    public MemberLists Of(ClusterId id) => Where(cluster => cluster.Id == id);

    /// <summary>Keeps the lists that show that a member has run: it has published its client URLs.</summary>
    public MemberLists Knowing(MemberId id) => Where(cluster => cluster.Members.Any(row => row.Id == id && !row.ClientUrls.IsEmpty));

    public bool HasAny(IEnumerable<string> urls) => Responses.Any(response => urls.Contains(response.Url));

    /// <summary>Whether the voters that have responded can elect a leader once a member starts.</summary>
    public bool HaveQuorumWith(MemberId self)
    {
        var voters = Members.Where(static row => !row.IsLearner).ToList();
        return Members.Any(row => row.Id == self) && voters.Exists(row => row.Id != self)
            && voters.Count(row => row.Id == self || HasAny(row.PeerUrls)) >= Majority.Of(voters.Count);
    }
}
