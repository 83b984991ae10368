using System.Globalization;
using Netcd.Disk;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;
using Netcd.Server.Cluster;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.Repair;

namespace Netcd.Server.Startup;

/// <summary>Refuses a log or a <c>db</c> that is intact and fits the other's index, but belongs to another member or cluster.</summary>
/// <remarks>A log that does not fit the state at all looks like damage, and meets <see cref="RepairOwnerCheck"/>.</remarks>
internal sealed class WalOwnerCheck(MemberOptions options, IFileSystem files, DataDirectory directory)
{
    /// <param name="id">The member of the log.</param>
    /// <param name="log">The log, from the snapshot on.</param>
    /// <param name="view">The members at its commit index.</param>
    /// <exception cref="MemberStartException">The log or the <c>db</c> is another's.</exception>
    public void Run(MemberId id, PersistedRaftState log, ClusterView view)
    {
        if (options.WalDirectory is not null && (CheckState(id, log, view) ?? CheckName(id, view)) is { } problem)
        {
            throw new MemberStartException($"{problem}. Nothing was changed. {RepairOwnerCheck.Remedy}.");
        }

        if (directory.Startup.ListBackendMembers() is [_, ..] listed
            && !listed.Intersect([id, .. view.Members.Keys, .. view.Removed, .. ListChanged(log)]).Any())
        {
            throw new MemberStartException(
                $"{directory.BackendPath} is of another cluster than member {id}: it lists {string.Join(", ", listed)}. Nothing was "
                + "changed. Put this member's own db back. If that is lost, move this one away: a member with peers repairs itself.");
        }
    }

    private static IEnumerable<MemberId> ListChanged(PersistedRaftState log) =>
        from entry in log.Entries where entry.Type == EntryType.ConfChange select ConfChangeCodec.Decode(entry.Data.Span).Member;

    private string? CheckState(MemberId id, PersistedRaftState log, ClusterView view)
    {
        if (log.Configuration.Contains(id) || view.Removed.Contains(id))
        {
            return null; // The snapshot decides: a db that etcd 3.4 has restored still lists the old cluster.
        }

        // A member that is still joining has a state from before its addition.
        HashSet<MemberId> cluster = [id, .. options.JoinsExisting ? view.Members.Keys : [], .. ListChanged(log)];
        return ListStates().Where(state => state.Members.Count > 0 && !cluster.Overlaps(state.Members))
            .Select(state => $"{state.Path} is of another cluster than member {id}, whose log is in {options.WalDirectory}")
            .FirstOrDefault();
    }

    private IEnumerable<(string Path, List<MemberId> Members)> ListStates()
    {
        var reader = new DirectoryReader(files, new DataDirectoryOptions { Path = options.DataDirectory });
        var listed = new List<MemberId>();
        reader.ReadBuckets([BackendMembership.MembersBucket], (_, key, _) =>
        {
            if (ulong.TryParse(key, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var member))
            {
                listed.Add(new MemberId(member));
            }
        });
        yield return (reader.Backend, listed);
        if (reader.SnapshotFiles is [.., var newest])
        {
            var snapshot = reader.ReadSnapshot(newest).Metadata;
            yield return (newest, [.. snapshot.Voters, .. snapshot.Learners]);
        }
    }

    /// <summary>A member may get a new name and new URLs, but not those of another.</summary>
    private string? CheckName(MemberId id, ClusterView view)
    {
        var advertised = options.AdvertisePeerUrls ?? [];
        if (!view.Members.TryGetValue(id, out var self) || self.Name == options.Name
            || self.PeerUrls.Intersect([.. advertised, .. options.ListenPeerUrls]).Any())
        {
            return null;
        }

        return view.Members.Values.Where(other => other.Name == options.Name || other.PeerUrls.Intersect(advertised).Any())
            .Select(other => $"the log in {options.WalDirectory} is of member {id} at {string.Join(',', self.PeerUrls)}, but --name or "
                + $"--initial-advertise-peer-urls is that of member {other.Id}")
            .FirstOrDefault();
    }
}
