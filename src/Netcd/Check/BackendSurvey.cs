using System.Text;
using System.Text.Json;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Disk.Files;
using Netcd.Transport;

namespace Netcd.Check;

/// <summary>What a <c>db</c> file holds. A running etcd may be writing to it.</summary>
internal sealed record BackendSurvey
{
    private const int AttemptsMax = 3;

    /// <summary>The higher of the cluster version and the storage version; null if the file has neither.</summary>
    public Version? Version { get; init; }

    /// <summary>The peer URLs of all members, by ID. etcd 3.4 and 3.5 may keep removed members here.</summary>
    public IReadOnlyDictionary<string, string[]> PeerUrls { get; init; } = new Dictionary<string, string[]>();

    /// <summary>The bytes of all revisions, or of the whole file if <see cref="Revisions"/> is null.</summary>
    public long Bytes { get; init; }

    /// <summary>Null if the revisions could not be read.</summary>
    public long? Revisions { get; init; } = 0;

    /// <summary>Reads the file without locking it. Retries, because etcd may reuse a page during the read.</summary>
    /// <exception cref="IOException">The file cannot be read, or is no backend.</exception>
    public static BackendSurvey Read(IFileSystem files, string path)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                using var file = files.Open(path, FileOpenMode.Observe);
                return ReadOnce(new BoltFile(file), isLastAttempt: attempt == AttemptsMax);
            }
            catch (DataDirectoryException) when (attempt < AttemptsMax)
            {
                // Start again at the newest root.
            }
        }
    }

    private static BackendSurvey ReadOnce(BoltFile file, bool isLastAttempt)
    {
        var (versions, members) = (new List<Version>(), new Dictionary<string, string[]>(StringComparer.Ordinal));
        Visit("cluster", ReadVersion);
        Visit("meta", ReadVersion);
        Visit("members", (key, value) => members[Encoding.ASCII.GetString(key)] = ParsePeerUrls(value));
        var survey = new BackendSurvey { Version = versions.Max(), PeerUrls = members };
        try
        {
            var (bytes, revisions) = (0L, 0L);
            Visit("key", (key, value) => (bytes, revisions) = (bytes + key.Length + value.Length, revisions + 1));
            return survey with { Bytes = bytes, Revisions = revisions };
        }
        catch (DataDirectoryException) when (isLastAttempt && !file.IsUnmodified)
        {
            return survey with { Bytes = file.Bytes, Revisions = null };
        }

        void Visit(string name, Action<ReadOnlySpan<byte>, ReadOnlySpan<byte>> visit) =>
            file.Buckets.FirstOrDefault(bucket => bucket.Name == name)?.Read(visit);

        void ReadVersion(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
        {
            if ((key.SequenceEqual("clusterVersion"u8) || key.SequenceEqual("storageVersion"u8))
                && EtcdVersion.TryParse(Encoding.ASCII.GetString(value), out var version))
            {
                versions.Add(version);
            }
        }
    }

    private static string[] ParsePeerUrls(ReadOnlySpan<byte> member)
    {
        try
        {
            using var json = JsonDocument.Parse(member.ToArray());
            return [.. json.RootElement.GetProperty("peerURLs").EnumerateArray().Select(static url => url.GetString() ?? "")];
        }
        catch (Exception failure) when (failure is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return []; // The member is then reported as unreachable.
        }
    }
}
