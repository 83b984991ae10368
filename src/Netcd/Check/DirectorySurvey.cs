using Netcd.Configuration;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;

namespace Netcd.Check;

/// <summary>What a data directory holds. A member may be running on it.</summary>
/// <param name="Identity">The member and cluster IDs.</param>
/// <param name="Backend">Its <c>db</c>; null for a directory of etcd 2.3.</param>
/// <param name="SnapshotBytes">The size of the v2 store.</param>
/// <param name="LogBytes">The size of the entries after the snapshot, which a start reads into memory.</param>
internal sealed record DirectorySurvey(WalMetadata Identity, BackendSurvey? Backend, long SnapshotBytes, long LogBytes)
{
    /// <summary>The size of the v2 and v3 data.</summary>
    public long DataBytes => SnapshotBytes + (Backend?.Bytes ?? 0);

    /// <summary>Reads the directory without locking or changing it.</summary>
    /// <exception cref="IOException">A file is corrupt or cannot be read.</exception>
    public static DirectorySurvey Read(NetcdSettings settings, IFileSystem files)
    {
        var reader = new DirectoryReader(files, new DataDirectoryOptions { Path = settings.DataDir, WalPath = settings.WalDir });
        var log = reader.Read().Content;
        var snapshotBytes = log.OpenSnapshotData?.Invoke().Sum(static chunk => (long)chunk.Length) ?? 0;
        return new DirectorySurvey(
            log.Metadata, files.FileExists(reader.Backend) ? BackendSurvey.Read(files, reader.Backend) : null, snapshotBytes,
            log.Entries.Sum(static entry => (long)entry.Data.Length));
    }
}
