using System.Text;
using Netcd.Disk.Backend;
using Netcd.Mvcc.Persistence;

namespace Netcd.Server.Backup;

/// <summary>A key in a restored snapshot file, which names the timeline whose later writes the operator has given up.</summary>
/// <remarks>etcd keeps it in its own snapshots, so an agent sees it once the file is really in use. A drill changes nothing.</remarks>
internal static class DismissalMarker
{
    private const int TimelineIdLength = 8;

    private static ReadOnlySpan<byte> Key => "netcd_dismissed"u8;

    public static IReadOnlyList<BucketSource> AddTo(IReadOnlyList<BucketSource> buckets, string timeline) =>
    [
        .. buckets.Select(bucket =>
            bucket.Name == MvccBuckets.Meta ? bucket.With(Key.ToArray(), Encoding.ASCII.GetBytes(timeline)) : bucket),
    ];

    /// <summary>Returns the timeline; null if there is no marker.</summary>
    public static string? Read(IReadOnlyList<BucketSource> buckets)
    {
        var found = "";
        buckets.FirstOrDefault(static bucket => bucket.Name == MvccBuckets.Meta)
            ?.Read((key, value) => found = key.SequenceEqual(Key) ? Encoding.ASCII.GetString(value) : found);
        return found.Length == TimelineIdLength && found.All(char.IsAsciiHexDigitLower) ? found : null;
    }
}
