using System.Text;
using Netcd.Mvcc.Requests;
using Netcd.Mvcc.Values;
using Netcd.Mvcc.Watching;

namespace Netcd.Mvcc.Tests;

/// <summary>What lists and events hold while they wait for a client.</summary>
public sealed class WaitingResponseTests
{
    private static readonly KeyRange All = new("k"u8.ToArray(), "l"u8.ToArray());

    private readonly MvccStore _store = new();

    [Fact]
    public void Long_lists_share_their_keys_until_one_of_those_changes()
    {
        for (var i = 0; i < 1000; i++)
        {
            Put($"k{i}", valueBytes: 1);
        }

        var first = List();
        Put("other", valueBytes: 1);
        var second = List();
        Put("k999", valueBytes: 1);
        var third = List();

        Assert.Same(first.Keys, second.Keys);
        Assert.Equal(first.Revision + 1, second.Revision);
        Assert.Equal(_store.CurrentRevision, third.Keys[^1].Revision.Main);
        Assert.Equal((1000, 0, 1000), (first.OwnKeyCount, second.OwnKeyCount, third.OwnKeyCount));

        V3Result.Found List() => (V3Result.Found)_store.Range(new RangeRequest(All));
    }

    [Fact]
    public void An_event_has_a_copy_of_its_value_only_while_there_is_memory_to_spare()
    {
        var hasMemory = true;
        using var feed = new ChangeFeed(_store, bytesMax: 32 << 20, static () => { }) { MayGrow = () => hasMemory };
        feed.Subscribe(All);

        foreach (var expected in (bool[])[true, false, true])
        {
            hasMemory = expected;
            Put("k", valueBytes: 1 << 20);
            feed.Take().Dispose();
            Put("k", valueBytes: 1000);

            using var batch = feed.Take();
            var record = Assert.Single(Assert.Single(batch.Revisions)).Record;
            Assert.Equal((expected, 1000), (!record.IsExternal, record.ReadFields().Value.Length));
        }
    }

    [Fact]
    public void Only_large_backlogs_of_clients_are_dropped()
    {
        using var large = new ChangeFeed(_store, bytesMax: 32 << 20, static () => { }) { CountSentBytes = static () => 0 };
        using var small = new ChangeFeed(_store, bytesMax: 32 << 20, static () => { }) { CountSentBytes = static () => 0 };
        using var own = new ChangeFeed(_store, bytesMax: 32 << 20, static () => { });
        large.Subscribe(All);
        own.Subscribe(All);
        Put("k1", valueBytes: 300_000);
        small.Subscribe(All);
        Put("k2", valueBytes: 300_000);

        Assert.InRange(_store.DropBacklogs(ChangeFeed.StepBytes), 600_000, 601_000);
        Put("k3", valueBytes: 1);

        Assert.Equal((0, 2, 3), (large.Take().Revisions.Count, small.Take().Revisions.Count, own.Take().Revisions.Count));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Values_that_do_not_all_fit_are_read_whole_once_and_again_only_after_a_wrong_part(bool hasWrongPart)
    {
        const int Values = 20;
        const int ValueBytes = 600_000;
        const int SliceBytes = 9_999;
        for (var i = 0; i < Values; i++)
        {
            Put($"k{i + 10}", ValueBytes);
        }

        Put("newest", ValueBytes);
        var file = new CountingFile { WrongPart = hasWrongPart ? 5 : 0 };
        _store.Attach(file, cacheBytes: 0);
        _store.TrimValues();
        var records = ((V3Result.Found)_store.Range(new RangeRequest(All))).Keys;
        var entries = records.Select(SharedValues.Hold).ToList();

        for (var start = 0; start < records[0].StoredBytes; start += SliceBytes)
        {
            var part = new byte[Math.Min(SliceBytes, records[0].StoredBytes - start)];
            foreach (var (record, entry) in records.Zip(entries))
            {
                Assert.True(entry.TryCopy(start, part, mayBlock: true, isListed: false));
                Assert.True(file.Of(record.Revision)[start..].StartsWith(part));
            }
        }

        Assert.Equal(hasWrongPart ? Values + 1 : Values, file.WholeReads);
        Assert.InRange(file.PartBytes, ValueBytes, Values * ValueBytes);
    }

    private void Put(string key, int valueBytes) =>
        _store.Apply(new PutRequest { Key = Encoding.ASCII.GetBytes(key), Value = new byte[valueBytes] });

    private sealed class CountingFile : IValueFile
    {
        private readonly byte[] _bytes = [.. Enumerable.Range(0, 700_000).Select(static i => (byte)(i % 251))];
        private int _partReads;

        public long MemoryBytes => 0;

        public int WholeReads { get; private set; }

        public int PartBytes { get; private set; }

        /// <summary>The number of the read that has a flipped bit.</summary>
        public int WrongPart { get; init; }

        public ReadOnlySpan<byte> Of(Revision revision) => _bytes.AsSpan((int)revision.Main);

        public bool TryRead(Revision revision, Span<byte> stored, bool mayBlock)
        {
            WholeReads++;
            return Of(revision)[..stored.Length].TryCopyTo(stored);
        }

        public bool TryReadUnverified(Revision revision, int start, Span<byte> part, bool mayBlock)
        {
            PartBytes += part.Length;
            Of(revision).Slice(start, part.Length).CopyTo(part);
            if (++_partReads == WrongPart)
            {
                part[part.Length / 2] ^= 1;
            }

            return true;
        }
    }
}
