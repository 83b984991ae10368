using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Server.Cluster;
using Netcd.Server.State;

namespace Netcd.Server.Startup;

/// <summary>Who a data directory is, and its members at the commit index.</summary>
public sealed record StoredMembership(WalMetadata Identity, ClusterView View)
{
    /// <summary>Null if the log does not reach this member's addition.</summary>
    public MemberRecord? Self => View.Members.GetValueOrDefault(Identity.Member);

    /// <summary>Those of the other members.</summary>
    public IReadOnlyList<string> PeerUrls => [.. View.Members.Remove(Identity.Member).Values.SelectMany(static peer => peer.PeerUrls)];

    /// <inheritdoc cref="DirectoryStartup.WasForced"/>
    public bool WasForced { get; init; }

    /// <summary>Reads the directory without locking or changing it. Throws what a start would for a damaged one.</summary>
    public static StoredMembership Read(IFileSystem files, DataDirectoryOptions directory)
    {
        var reader = new DirectoryReader(files, directory) { AllowsRepair = true };
        return Of(reader.Read().Content) with { WasForced = reader.WasForced };
    }

    public static StoredMembership Of(RecoveredState log)
    {
        var cluster = AppliedState.Load(SnapshotData.Open(log), readBackend: null).Cluster;
        cluster.LearnersMax = int.MaxValue;
        var recovered = new RecoveredMembership(cluster.View, Configuration.Empty);
        foreach (var entry in log.Entries.Where(entry => entry.Type == EntryType.ConfChange && entry.Index <= log.State.Commit))
        {
            recovered = recovered.With(entry, cluster, etcdRelease: null);
        }

        return new StoredMembership(log.Metadata, recovered.View);
    }
}
