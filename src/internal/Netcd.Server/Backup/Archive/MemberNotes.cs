using Netcd.Raft;
using Netcd.Server.Cluster;

namespace Netcd.Server.Backup.Archive;

/// <summary>The notes on where a cluster's members run, which a member compares with its own peer URLs. Every call blocks.</summary>
/// <remarks>
/// One kind names the ID with which a member would bootstrap, so that an emptied one finds its cluster, whatever ID that has. The other
/// names a timeline's addresses, which tell a restored cluster from a test copy. They hold for pods too, whose token is random.
/// </remarks>
/// <param name="archive">The archive.</param>
/// <param name="token">This member's <c>--initial-cluster-token</c>.</param>
internal sealed class MemberNotes(ArchiveStore archive, string token)
{
    private const string Folder = "members/";

    public static string AddressFolderOf(string timeline) => $"addresses/{timeline}/";

    /// <summary>Returns the same number for the same URL, and does not show it.</summary>
    public static string AddressOf(string peerUrl) => $"{IdentityHash.OfInitialMember([peerUrl], clusterToken: "").Value:x16}";

    /// <param name="chain">The chain that the cluster writes.</param>
    /// <param name="members">The peer URLs of each member.</param>
    public void Add(ChainName chain, IReadOnlyList<IReadOnlyList<string>> members)
    {
        var addresses = AddressNames(chain.TimelineId, members).ToList();
        var noted = archive.Objects.List(AddressFolderOf(chain.TimelineId), after: "");
        foreach (var name in BootstrapNames(chain.Cluster, members).Except(archive.Objects.List(Folder, after: ""))
            .Concat(addresses.Except(noted)))
        {
            archive.CreateNote(name);
        }

        archive.TryDelete(noted.Except(addresses)); // A machine that has left may run a copy next.
    }

    /// <summary>Returns the newest cluster with a base that a member of these flags has belonged to; null if there is none.</summary>
    public ClusterId? FindCluster(MemberId bootstrapId, ClusterId ofFlags)
    {
        var clusters = archive.ListBases().Select(static name => name.Chain.Cluster).ToList();
        var notes = clusters is [] ? [] : archive.Objects.List(Folder, after: "");
        return clusters.FindLast(cluster => cluster == ofFlags.Value || notes.Contains(NameOf(bootstrapId, cluster))) is not 0 and var found
            ? new ClusterId(found)
            : null;
    }

    /// <summary>Returns whether any of some members has an address of a timeline's cluster; null if the notes cannot tell.</summary>
    public bool? SharesAddress(string timeline, IReadOnlyList<IReadOnlyList<string>> members)
    {
        if (archive.Objects.List(AddressFolderOf(timeline), after: "") is [_, ..] noted)
        {
            return noted.Intersect(AddressNames(timeline, members)).Any();
        }

        // netcd 0.10.0 stored only the other kind, in which another token looks like another address.
        var clusters = archive.ListAllBases().Where(name => name.Chain.TimelineId == timeline).Select(static name => name.Chain.Cluster);
        return clusters.Take(1).SelectMany(cluster => BootstrapNames(cluster, members)).Intersect(archive.Objects.List(Folder, after: ""))
            .Any() ? true : null;
    }

    private static IEnumerable<string> AddressNames(string timeline, IEnumerable<IReadOnlyList<string>> members) =>
        members.SelectMany(static urls => urls).Select(url => AddressFolderOf(timeline) + AddressOf(url));

    private static string NameOf(MemberId member, ulong cluster) => $"{Folder}{member.Value:x16}-{cluster:x16}";

    private IEnumerable<string> BootstrapNames(ulong cluster, IEnumerable<IReadOnlyList<string>> members) =>
        members.Select(urls => NameOf(IdentityHash.OfInitialMember(urls, token), cluster));
}
