using Netcd.Configuration;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Server.Backup;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Entries;
using Netcd.Server.Lifecycle;
using Netcd.Server.Startup;
using Netcd.Server.V2.Auth;
using Netcd.Store.V2;
using Netcd.Store.V2.Persistence;

namespace Netcd.Check;

/// <summary>What a data directory holds. A member may be running on it.</summary>
/// <param name="Identity">The member and cluster IDs.</param>
/// <param name="Backend">Its <c>db</c>; null for a directory of etcd 2.3.</param>
/// <param name="SnapshotBytes">The size of the v2 store.</param>
/// <param name="LogBytes">The size of the entries after the snapshot, which a start reads into memory.</param>
internal sealed record DirectoryProbe(WalMetadata Identity, BackendProbe? Backend, long SnapshotBytes, long LogBytes)
{
    /// <summary>The size of the v2 and v3 data.</summary>
    public long DataBytes => SnapshotBytes + (Backend?.Bytes ?? 0);

    /// <summary>Whether v2 authentication is on. Only read for a directory of etcd 3.</summary>
    public bool HasV2Auth { get; init; }

    /// <summary>Whether v2 has keys or users, or had them a moment ago. Only read for a directory of etcd 3.</summary>
    public bool UsesV2 { get; init; }

    /// <summary>The members that a start would use. The <c>db</c> of etcd 3.4 and 3.5 may also have those of an earlier cluster.</summary>
    public required IReadOnlyList<MemberRecord> Members { get; init; }

    /// <summary>Reads the directory without locking or changing it.</summary>
    /// <exception cref="IOException">A file is corrupt or cannot be read.</exception>
    public static DirectoryProbe Read(NetcdSettings settings, IFileSystem files)
    {
        var reader = new DirectoryReader(files, new DataDirectoryOptions { Path = settings.DataDir, WalPath = settings.WalDir });
        var log = reader.Read().Content;
        var snapshotBytes = log.OpenSnapshotData?.Invoke().Sum(static chunk => (long)chunk.Length) ?? 0;
        MemberRecord[] members = [.. StoredMembership.Of(log).View.Members.Values];
        var v2 = files.FileExists(reader.Backend) ? Replay(log) : null;
        return new DirectoryProbe(
            log.Metadata, files.FileExists(reader.Backend) ? BackendProbe.Read(files, reader.Backend) : null, snapshotBytes,
            log.Entries.Sum(static entry => (long)entry.Data.Length))
        {
            Members = members,
            HasV2Auth = v2 is not null && V2AuthRecords.IsEnabledIn(v2),
            UsesV2 = v2 is not null && V2Rollback.IsClosed(v2),
        };
    }

    private static V2Store? Replay(RecoveredState log)
    {
        try
        {
            return LogReplay.RunV2(log, nowNs: 0);
        }
        catch (Exception failure) when (failure is V2StoreFormatException or MemberStartException or EntryNotApplicableException)
        {
            return null; // This replay includes uncommitted entries, so its failure does not show that a start would fail.
        }
    }
}
