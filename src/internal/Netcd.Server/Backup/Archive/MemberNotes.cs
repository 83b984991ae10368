using Netcd.Raft;

namespace Netcd.Server.Backup.Archive;

/// <summary>The notes by which an emptied member finds its cluster in a backup, whatever ID that has. Every call blocks.</summary>
/// <remarks>Each names the ID with which a member would bootstrap. That follows from its peer URLs and the token alone.</remarks>
internal sealed class MemberNotes(ArchiveStore archive)
{
    private const string Folder = "members/";

    public void Add(ClusterId cluster, IEnumerable<MemberId> bootstrapIds)
    {
        foreach (var name in bootstrapIds.Select(member => NameOf(member, cluster.Value)).Except(archive.Objects.List(Folder, after: "")))
        {
            archive.Objects.TryCreate(name, archive.Seal(name, content: []));
        }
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

    private static string NameOf(MemberId member, ulong cluster) => $"{Folder}{member.Value:x16}-{cluster:x16}";
}
