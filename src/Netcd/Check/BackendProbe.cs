using System.Text;
using System.Text.Json;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Server.Cluster;
using Netcd.Transport;

namespace Netcd.Check;

/// <summary>What a <c>db</c> file holds. A running etcd may be writing to it.</summary>
internal sealed record BackendProbe
{
    /// <summary>The higher of the cluster version and the storage version; null if the file has neither.</summary>
    public Version? Version { get; init; }

    /// <summary>The target of a downgrade in progress, or null.</summary>
    public Version? DowngradeTarget { get; init; }

    /// <summary>The bytes of all revisions.</summary>
    public long Bytes { get; init; }

    public long Revisions { get; init; }

    /// <summary>Whether v3 authentication is on.</summary>
    public bool HasAuth { get; init; }

    /// <summary>Reads the file without locking it.</summary>
    /// <exception cref="IOException">The file cannot be read, or is corrupt.</exception>
    /// <exception cref="TimeoutException">It changes too fast.</exception>
    public static BackendProbe Read(IFileSystem files, string path)
    {
        using var file = files.Open(path, FileOpenMode.Observe);
        var backend = new LiveBoltFile(file);
        var (revisions, bytes) = backend.Measure("key");
        return new BackendProbe
        {
            Version = backend.ReadPairs("cluster").Concat(backend.ReadPairs("meta"))
                .Where(static pair => Encoding.ASCII.GetString(pair.Key) is "clusterVersion" or "storageVersion")
                .Max(static pair => EtcdVersion.TryParse(Encoding.ASCII.GetString(pair.Value), out var version) ? version : null),
            DowngradeTarget = backend.ReadPairs(BackendMembership.ClusterBucket)
                .Where(static pair => BackendMembership.DowngradeKey.SequenceEqual(pair.Key)).Max(static pair => ParseTarget(pair.Value)),
            HasAuth = backend.ReadPairs("auth").Any(static pair => pair.Key.AsSpan().SequenceEqual("authEnabled"u8) && pair.Value is [1]),
            Bytes = bytes,
            Revisions = revisions,
        };
    }

    private static Version? ParseTarget(byte[] downgrade)
    {
        try
        {
            return EtcdVersion.TryParse(DowngradeJob.Parse(downgrade).TargetVersion, out var target) ? target : null;
        }
        catch (JsonException malformed)
        {
            throw new IOException($"the record of the downgrade in the db is corrupt: {malformed.Message}", malformed);
        }
    }
}
