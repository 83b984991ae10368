using System.Text;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Indexing;
using Netcd.Server.Backup.Keeping;
using Netcd.Server.Backup.Reading;
using Netcd.Server.Options;
using Netcd.TestKit.Fixtures;

namespace Netcd.Server.Tests.Backup.Indexing;

/// <summary>Tests what the index and the digests save, and how they are kept and verified.</summary>
public sealed class IndexTests : IDisposable
{
    private readonly WrittenBackup _backup = new();

    public void Dispose() => _backup.Dispose();

    [Fact]
    public void One_key_takes_one_part_and_a_few_digests_and_segments()
    {
        Put(Enumerable.Range(0, 120).Select(static number => $"old/{number}"), valueBytes: 100_000);
        _backup.AddSegment();
        _backup.AddBase();
        foreach (var number in Enumerable.Range(0, (2 * (63 + 8 + 1)) + 1)) // The large segment has had the first digest.
        {
            Put([$"new/{number}"], valueBytes: 10);
            _backup.AddSegment();
        }

        var reader = _backup.OpenReader();
        Assert.Equal(4, _backup.Archive.ReadManifest(reader.Coverage.Spans[0].Bases[^1]).Parts);
        _backup.Reads.Clear();

        using var state = reader.Find(new PointInTime(), cluster: null);

        Assert.StartsWith("old/60 ", Read(state, "old/60"), StringComparison.Ordinal);
        Assert.StartsWith("new/5 ", Read(state, "new/5"), StringComparison.Ordinal);
        var numbers = _backup.Reads.Where(name => name.StartsWith(_backup.Base.PartFolder, StringComparison.Ordinal))
            .Select(static name => name[^8] switch { '0' => "part", '4' => "index", _ => "digest" });
        Assert.Equal(["index", "part", "digest", "digest", "digest", "part"], numbers); // The first part has the v2 store.
        Assert.Equal(2, _backup.Reads.Count(IsSegment)); // One has the second value, and the last has no digest.
    }

    [Fact]
    public void The_longest_log_of_a_base_takes_few_downloads_at_any_point()
    {
        var options = new ArchiveOptions(Url: "");
        _backup.SegmentsPerDigest = options.SegmentsPerDigest;
        for (var number = 0; number < options.SegmentsPerBase; number++)
        {
            Put([$"{number % 100}"], valueBytes: 10);
            _backup.AddSegment();
        }

        foreach (var revision in (long[])[5000, _backup.Store.CurrentRevision])
        {
            _backup.Reads.Clear();
            using var state = _backup.OpenReader().Find(new PointInTime { Revision = revision }, cluster: null);
            Assert.StartsWith("7 ", Read(state, "7"), StringComparison.Ordinal);
            Assert.InRange(_backup.Reads.Count, 1, 40);
        }
    }

    [Fact]
    public void Smaller_digests_stand_in_for_a_damaged_one()
    {
        foreach (var number in Enumerable.Range(0, 16))
        {
            Put([$"{number}"], valueBytes: 10);
            _backup.AddSegment();
        }

        _backup.Objects[new DigestName(_backup.Base, Last: 16, Count: 16).RootName][^1] ^= 1;
        var reader = _backup.OpenReader();
        Assert.Single(reader.Coverage.Spans);
        _backup.Reads.Clear();

        using var state = reader.Find(new PointInTime(), cluster: null);

        Assert.Equal((true, 2), (state.IsIndexed, _backup.Reads.Count(IsSegment)));
        _backup.Verify();
    }

    [Fact]
    public void A_damaged_index_is_named_and_fails_no_verification()
    {
        Put(["a"], valueBytes: 2000);
        _backup.AddBase();
        var root = _backup.Base.PartName(IndexNumbers.Root);
        Assert.Null(ArchiveReplay.FindIndexDamage(_backup.Archive, _backup.Base));

        _backup.Objects[root][^1] ^= 1;

        Assert.Contains($"{root} is damaged", ArchiveReplay.FindIndexDamage(_backup.Archive, _backup.Base), StringComparison.Ordinal);
        _backup.Verify();
    }

    [Fact]
    public void A_verification_finds_an_index_of_other_keys()
    {
        Put(["a"], valueBytes: 2000);
        _backup.AddBase();
        var first = _backup.Base;
        Put(["a"], valueBytes: 2000);
        _backup.AddBase();
        _backup.AddSegment();

        Replace(_backup.Base.PartName(IndexNumbers.Root), _backup.Archive.Read(first.PartName(IndexNumbers.Root)));

        var root = _backup.Base.PartName(IndexNumbers.Root);
        Assert.Contains($"Delete its object {root}", Assert.Throws<ArchiveException>(_backup.Verify).Message, StringComparison.Ordinal);
        _backup.Objects.Remove(root);
        _backup.Verify();
    }

    [Fact]
    public void A_verification_finds_a_digest_of_other_writes_although_a_later_write_hides_that()
    {
        foreach (var key in (string[])["AAAA", "other"])
        {
            Put([key], valueBytes: 10);
            _backup.AddSegment();
        }

        _backup.Apply(new DeleteRangeRequest(new KeyRange(new byte[1], new byte[1]), WithPrevious: false));
        _backup.AddSegment();
        var name = new DigestName(_backup.Base, Last: 2, Count: 2).RootName;
        var content = _backup.Archive.Read(name);
        content[content.AsSpan().IndexOf("AAAA"u8)] = (byte)'B';

        Replace(name, content);

        Assert.Contains($"{name} differs from", Assert.Throws<ArchiveException>(_backup.Verify).Message, StringComparison.Ordinal);
        _backup.Objects.Remove(name);
        _backup.Verify();
    }

    [Fact]
    public void A_base_whose_revision_is_compacted_meanwhile_gets_no_index()
    {
        Put(["a", "b"], valueBytes: 10);
        _backup.Apply(V3CommandCodec.EncodeCompaction(requestId: 0, revision: 3));
        var added = new List<int>();
        using var index = new BaseIndexWriter((number, _) => added.Add(number));

        index.AddKeys(_backup.Store, revision: 2, leases: null);
        index.Finish();

        Assert.Empty(added);
    }

    [Fact]
    public void Kept_points_have_an_index_and_lose_it_with_their_parts()
    {
        Put(["a"], valueBytes: 2000);
        _backup.AddSegment();
        _backup.AddBase();
        var archive = _backup.Archive;
        using var latest = _backup.OpenReader().Open(new PointInTime(), cluster: null);
        var named = new KeptPoints(archive).Add("named", latest.Span, latest.Replay);
        var periodic = new PeriodicPoints(archive, CancellationToken.None)
            .Tend(new KeepRule(Daily: 100, Weekly: 0, Monthly: 0), _backup.Base, archive.ReadManifest(_backup.Base));

        foreach (var name in (string[])[named.KeptAs!, periodic!.Value.KeptAs!])
        {
            var reader = new PastReader(new TimelineList(archive), new TimelineChoice.Kept(name, TimelineId: null, new()), scratch: "");
            using var state = reader.Find(new PointInTime(), cluster: null);
            Assert.StartsWith("a ", Read(state, "a"), StringComparison.Ordinal);
            new KeptPoints(archive).Delete(name);
        }

        Assert.Empty(archive.Objects.List(ArchiveStore.KeptFolder, after: ""));
    }

    /// <summary>The first release with an index writes the parts themselves in envelope 1, and has to read them in envelope 2.</summary>
    [Fact]
    public void The_stored_example_of_the_format_opens()
    {
        using var fixture = EtcdFixture.Unpack("backup-envelope-2");
        var folder = Path.Combine(fixture.Root, "backup");
        using var archive = ArchiveStore.Open(new ArchiveOptions(folder) { KeyFile = Path.Combine(fixture.Root, "backup.key") });
        var reader = new PastReader(new TimelineList(archive), new TimelineChoice.TheOnlyOne(Own: null), fixture.Root);
        var span = Assert.Single(reader.Coverage.Spans);
        var expected = fixture.Facts.EnumerateObject().Select(static key => (key.Name, key.Value.GetString()!)).ToList();

        using var found = reader.Find(new PointInTime(), cluster: null);
        using var replayed = reader.Open(new PointInTime(), cluster: null);

        Assert.Equal(expected, List(found));
        Assert.Equal(expected, List(replayed));
        Assert.True(found.IsIndexed);
        Assert.NotEmpty(DigestName.List(archive, span.Bases[0]));
        Assert.All(archive.Objects.List(ArchiveStore.PartFolder, after: ""), name => Assert.Equal(2, archive.ReadStored(name)[7]));
        ArchiveReplay.Verify(archive, span, fixture.Root, static _ => { });

        static IEnumerable<(string, string)> List(PastState state) =>
            state.ReadKeys(new KeyRange(new byte[1], new byte[1]), state.Point.Revision, seek: null).Select(static record =>
                (Encoding.UTF8.GetString(record.Key), Encoding.UTF8.GetString(record.ReadFields().Value).TrimEnd()));
    }

    private static bool IsSegment(string name) => LogSegmentName.Parse(name) is not null;

    private static string Read(PastState state, string key)
    {
        var record = Assert.Single(state.ReadKeys(KeyRange.Of(Encoding.UTF8.GetBytes(key)), state.Point.Revision, seek: null));
        Assert.True(state.IsIndexed);
        return Encoding.UTF8.GetString(record.ReadFields().Value);
    }

    private void Put(IEnumerable<string> keys, int valueBytes)
    {
        foreach (var key in keys)
        {
            _backup.Apply(new PutRequest { Key = Encoding.UTF8.GetBytes(key), Value = Encoding.UTF8.GetBytes(key.PadRight(valueBytes)) });
        }
    }

    private void Replace(string name, byte[] content) =>
        _backup.Objects[name] = _backup.Archive.Seal(name, content, ObjectEnvelope.Zstandard).ToArray();
}
