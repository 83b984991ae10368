using Netcd.Disk.Backend;
using Netcd.Disk.Objects;
using Netcd.Mvcc;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;
using Netcd.Server.Backup.Archive;
using Netcd.Wire.Buckets;

namespace Netcd.Server.Backup.Indexing;

/// <summary>Takes the values of some keys from the parts and segments that have them. It blocks.</summary>
internal sealed class IndexedValues(IndexedBase start, DigestedLog log)
{
    /// <summary>A replay keeps its values on disk, so it serves any more than these.</summary>
    private const long MemoryBytesMax = 64 * 1024 * 1024;

    /// <summary>Returns the records of keys, in their order.</summary>
    /// <exception cref="ArchiveException">Only a replay can read them.</exception>
    public List<KeyRecord> Read(List<IndexedKey> keys, KeyFilter filter)
    {
        var needed = Enumerable.Range(0, keys.Count).Where(position => filter.NeedsValue(keys[position].Header)).ToList();
        if (needed.Sum(position => (long)keys[position].Bytes) > MemoryBytesMax)
        {
            throw new ArchiveException("The values are too large for the memory.");
        }

        var records = keys.ConvertAll(static key => KeyRecord.Of(key.Revision, key.Header));
        var groups = needed.GroupBy(position => FindObject(keys[position])).ToList();
        var objects = groups.ConvertAll(static group => new ListedObject(group.Key, BaseManifest.PartBytes));
        var parts = groups.Count(group => keys[group.First()].Value.Entry == 0 && !start.Downloads.Has(group.Key));
        start.Downloads.RequireRoom((long)parts * BaseManifest.PartBytes);

        // One object is remembered, since a caller that reads key after key may need it again.
        var contents = objects is [var only] ? [start.Downloads.Read(only.Name)] : start.Downloads.ReadAll(objects);
        foreach (var (group, content) in groups.Zip(contents))
        {
            var wanted = group.Select(position => keys[position]).ToList();
            var values = wanted[0].Value.Entry == 0 ? ReadPart(content, wanted) : ReadSegment(content, wanted);
            foreach (var position in group)
            {
                var key = keys[position];
                records[position] = values.TryGetValue(key.Value, out var found) && found.Key.Span.SequenceEqual(key.Key)
                    ? KeyRecord.Of(key.Revision, key.Header with { Value = found.Value.Span })
                    : throw new ArchiveException($"The backup's object {group.Key} lacks a value that its index names.");
            }
        }

        return records;
    }

    private static Dictionary<(ulong, Revision), Pair> ReadPart(byte[] content, List<IndexedKey> keys)
    {
        var wanted = keys.Select(static key => key.Value).ToHashSet();
        var found = new Dictionary<(ulong, Revision), Pair>();
        for (var pairs = new LeafPairs(content); found.Count < wanted.Count && pairs.MoveNext();)
        {
            if (RevisionKey.Read(pairs.Key) is var (main, sub, _) && wanted.TryGetValue((0, new Revision(main, sub)), out var place))
            {
                var fields = KeyValueFields.Read(pairs.Value);
                found[place] = new Pair(fields.Key.ToArray(), fields.Value.ToArray());
            }
        }

        return found;
    }

    private Dictionary<(ulong, Revision), Pair> ReadSegment(byte[] content, List<IndexedKey> keys)
    {
        var wanted = keys.ToLookup(static key => key.Value.Entry, static key => key.Value);
        var found = new Dictionary<(ulong, Revision), Pair>();
        var segment = ArchiveStore.DecodeSegment(log.FindSegment(keys[0].Value.Entry), content);
        foreach (var entry in segment.Entries.Select(static archived => archived.Entry).Where(entry => wanted.Contains(entry.Index)))
        {
            var requests = SegmentWrites.ListRequests(entry);
            foreach (var place in wanted[entry.Index])
            {
                if (requests.ElementAtOrDefault((int)place.Revision.Sub).Request is PutRequest put)
                {
                    found[place] = new Pair(put.Key, put.Value);
                }
            }
        }

        return found;
    }

    private string FindObject(IndexedKey key) =>
        key.Value.Entry == 0 ? start.Name.PartName(start.Index.FindPart(key.Value.Revision)) : $"{log.FindSegment(key.Value.Entry)}";

    private readonly record struct Pair(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value);
}
