using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Indexing;

/// <summary>Compares a base's index and digests with the replay of that base. It blocks.</summary>
/// <remarks>One that is missing or damaged is no fault, since no reader uses it. An intact one that differs misleads them.</remarks>
internal sealed class IndexCheck(ArchiveStore archive, ArchiveSpan span, BaseName name)
{
    private static readonly KeyRange AllKeys = new(new byte[1], new byte[1]);

    private readonly Dictionary<(uint, ulong, ulong), (SegmentSummary Summary, long Sum)> _segments = [];

    /// <summary>Reads each object of a base's index and digests, and returns why one cannot be used; null if all can.</summary>
    public static string? FindDamage(ArchiveStore archive, BaseName name)
    {
        try
        {
            var objects = archive.Objects.Scan(name.PartFolder, after: name.PartName(IndexNumbers.Root - 1)).ToList();
            using var ahead = new ObjectReadAhead(archive, objects);
            objects.ForEach(listed => ahead.Read(listed.Name));
            return null;
        }
        catch (ArchiveException failure)
        {
            return failure.Message;
        }
    }

    /// <summary>Takes note of a segment that the replay has read.</summary>
    public void Add(LogSegmentName segmentName, LogSegment segment)
    {
        var (summary, writes) = SegmentWrites.Of(segment);
        _segments[SegmentSummary.IdOf(segmentName)] = (summary, writes.Sum(HashOf));
    }

    /// <summary>Looks up all keys at the revision of the replay's store.</summary>
    /// <exception cref="ArchiveException">The result differs from the store.</exception>
    public void CompareKeys(MvccReader store)
    {
        if (IsIntactAnd(() => !HasKeysOf(store)))
        {
            throw new ArchiveException(
                $"The index of the backup's base {name.ManifestName} differs from the restore at revision {store.CurrentRevision}. "
                    + $"Delete its object {name.PartName(IndexNumbers.Root)}, so that get and diff replay that base.");
        }
    }

    /// <exception cref="ArchiveException">A digest differs from a segment that the replay has read.</exception>
    public void CompareDigests()
    {
        foreach (var digest in DigestName.List(archive, name))
        {
            if (IsIntactAnd(() => !FitsSegments(LogDigest.Decode(digest, archive.Read(digest.RootName)))))
            {
                throw new ArchiveException(
                    $"The backup's digest {digest.RootName} differs from its segments. Delete it, so that get and diff read those.");
            }
        }
    }

    private static bool IsIntactAnd(Func<bool> differs)
    {
        try
        {
            return differs();
        }
        catch (ArchiveException)
        {
            return false;
        }
    }

    /// <summary>A sum of these does not depend on the order of the writes.</summary>
    private static long HashOf(KeyWrite write)
    {
        var hash = default(HashCode);
        hash.AddBytes(write.Key);
        hash.Add((write.Key.Length, write.Kind, write.Entry, write.Revision, write.Lease, write.Bytes));
        hash.AddBytes(write.End);
        return hash.ToHashCode();
    }

    private bool HasKeysOf(MvccReader store)
    {
        var start = new IndexedBase(archive, span, name, archive.ReadManifest(name), new IndexDownloads(archive, long.MaxValue));
        var state = new IndexedState(start, new PointInTime { Revision = store.CurrentRevision });
        using var restored = BaseIndexWriter.ListKeys(store, store.CurrentRevision).OfType<IndexedKey>().GetEnumerator();
        var hasMore = restored.MoveNext();
        foreach (var key in state.List(AllKeys, seek: null))
        {
            if (!key.IsUnsure && !(hasMore && key.HasHeaderOf(restored.Current)))
            {
                return false;
            }

            hasMore = hasMore && (!key.Key.AsSpan().SequenceEqual(restored.Current.Key) || restored.MoveNext());
        }

        return !hasMore && state.Point.Revision == store.CurrentRevision;
    }

    private bool FitsSegments(LogDigest digest)
    {
        var sums = new long[digest.Segments.Count + 1];
        foreach (var write in digest.Table.ReadAll(archive).Concat(digest.WideWrites))
        {
            sums[Sorted.CountWhile(digest.Segments, segment => segment.Last.Id.Index < write.Entry)] += HashOf(write);
        }

        return digest.Segments.Zip(sums).All(found => !_segments.TryGetValue(found.First.Id, out var read) || read == found);
    }
}
