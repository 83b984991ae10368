using System.Buffers.Binary;
using Netcd.Disk.Backend;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Server.Backup.Archive;
using Netcd.Wire.Buckets;

namespace Netcd.Server.Backup.Indexing;

/// <summary>Writes the <see cref="BaseIndex"/> of one base. It holds one page in memory, and reads no value.</summary>
/// <param name="add">Gets each object with its number. The content is valid only during the call.</param>
internal sealed class BaseIndexWriter(Action<int, ReadOnlyMemory<byte>> add) : IDisposable
{
    private const long PageBytes = 1024 * 1024;

    /// <summary>The range's limit doubles with each page, since every range also scans the later revisions for its count.</summary>
    private const int RangeLimitMin = 500, RangeLimitMax = 64_000;

    private readonly KeyTableWriter _table = new(PageBytes, writer: 0, (page, content) => add(IndexNumbers.PageOf(page), content));
    private readonly List<(int Number, RevisionKey First)> _parts = [];
    private bool _hasAllKeys;

    /// <summary>Lists a store's keys at a revision, in order. If that is compacted meanwhile, the list ends with a null.</summary>
    public static IEnumerable<IndexedKey?> ListKeys(MvccReader store, long revision)
    {
        for (var (start, limit) = ((byte[])[0], RangeLimitMin); ; limit = Math.Min(2 * limit, RangeLimitMax))
        {
            var request = new RangeRequest(new KeyRange(start, End: new byte[1])) { Limit = limit, Revision = revision };
            if (store.Range(request) is not V3Result.Found page)
            {
                yield return null;
                yield break;
            }

            foreach (var record in page.Keys)
            {
                yield return IndexedKey.Of(record);
            }

            if (!page.HasMore)
            {
                yield break;
            }

            start = [.. page.Keys[^1].Key, 0];
        }
    }

    /// <summary>Adds the keys. Call it before the parts are written: only the running store has them sorted, until it compacts.</summary>
    /// <param name="store">The running store.</param>
    /// <param name="revision">That of the base.</param>
    /// <param name="leases">Those of the base. A key whose lease is not among them would survive the revocation of that ID.</param>
    public void AddKeys(MvccReader store, long revision, BucketSource? leases)
    {
        HashSet<long> granted = [0];
        leases?.Read((id, _) => granted.Add(BinaryPrimitives.ReadInt64BigEndian(id)));
        foreach (var found in ListKeys(store, revision))
        {
            if (found is not { } key || !granted.Contains(key.Lease))
            {
                return;
            }

            _table.Add(key);
        }

        _hasAllKeys = true;
    }

    /// <summary>Takes note of a part of the <c>db</c>.</summary>
    public void AddPart(int number, ReadOnlySpan<byte> content)
    {
        for (var pairs = new LeafPairs(content); pairs.MoveNext();)
        {
            if (RevisionKey.Read(pairs.Key) is { Main: > 0, Sub: >= 0 and <= int.MaxValue } first)
            {
                _parts.Add((number, first));
                return;
            }
        }
    }

    /// <summary>Adds the root, unless keys are missing. Then the base has no index.</summary>
    public void Finish()
    {
        if (_hasAllKeys)
        {
            add(IndexNumbers.Root, ArchiveStore.Encode(bytesHint: 0, WriteRoot));
        }
    }

    public void Dispose() => _table.Dispose();

    private void WriteRoot(BinaryWriter output)
    {
        output.WriteList(_parts, part =>
        {
            output.Write(part.Number);
            output.Write(part.First.Main);
            output.Write(part.First.Sub);
        });
        _table.WriteTo(output);
    }
}
