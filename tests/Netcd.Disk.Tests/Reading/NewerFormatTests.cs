using System.Buffers.Binary;
using System.Text;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Disk.Segments;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.TestKit.Files;
using Netcd.Wire;

namespace Netcd.Disk.Tests.Reading;

/// <summary>Files of a newer etcd or of another machine are read, or refused as unknown, but never called damaged.</summary>
public sealed class NewerFormatTests
{
    private const string Backend = TestDirectory.Root + "/member/snap/db";

    private static readonly DataDirectoryOptions Options = TestDirectory.Options(Dialect.Etcd34);

    private readonly MemoryFileSystem _disk = new();

    public NewerFormatTests() => TestDirectory.Bootstrap(_disk, Options).Dispose();

    [Theory]
    [InlineData("10011801", "")]
    [InlineData("1001180122012a", "2a")]
    public void An_entry_without_its_type_is_a_normal_one(string hex, string data)
    {
        WriteLog(RecordType.Entry, hex);

        var entry = Assert.Single(new DirectoryReader(_disk, Options).Read().Content.Entries);

        Assert.Equal((EntryType.Normal, new EntryId(1, 1), data), (entry.Type, entry.Id, Convert.ToHexStringLower(entry.Data.Span)));
    }

    [Theory]
    [InlineData(2, "1001180122012a2801", true)] // An entry with a fifth field.
    [InlineData(2, "08021001180122012a", true)] // A joint change of members.
    [InlineData(6, "0a012a", true)]
    [InlineData(6, "1001180122012a", false)] // An entry with a flipped bit in the record's type, which no checksum covers.
    [InlineData(3, "10011801", false)]
    public void A_whole_record_is_damaged_only_if_it_fits_another_type(int type, string hex, bool isUnknown)
    {
        WriteLog((RecordType)type, hex);

        AssertRefusedWith(isUnknown ? typeof(UnknownFormatException) : typeof(WalCorruptException));
    }

    [Theory]
    [InlineData("3.7.0", typeof(WalCorruptException))]
    [InlineData("3.8.0", typeof(UnknownFormatException))]
    [InlineData("4.0.0", typeof(UnknownFormatException))]
    public void A_log_is_judged_only_if_the_storage_version_is_known(string version, Type refusal)
    {
        WriteLog(RecordType.State, "10011801");
        _disk.WriteAll(Backend, BackendBuilder.Build(
            [new("key", []), new("meta", [("storageVersion"u8.ToArray(), Encoding.ASCII.GetBytes(version))])], 0));

        AssertRefusedWith(refusal);
    }

    [Theory]
    [InlineData("3.5.0", null)]
    [InlineData("3.6.0", "3.6")]
    [InlineData("3.7.0", "3.7")]
    public void Until_etcd_records_its_storage_version_the_cluster_version_stands_in(string cluster, string? expected)
    {
        _disk.WriteAll(Backend, BackendBuilder.Build(
            [new("cluster", [("clusterVersion"u8.ToArray(), Encoding.ASCII.GetBytes(cluster))]), new("key", []), new("meta", [])], 0));

        Assert.Equal(expected, StorageVersion.Read(_disk, Backend)?.ToString());
    }

    [Fact]
    public void Another_version_of_bbolt_is_unknown()
    {
        var file = _disk.ReadAll(Backend);
        SetMetaField(file, offset: 4, value: 3);
        _disk.WriteAll(Backend, file);

        AssertRefusedWith(typeof(UnknownFormatException));
    }

    [Theory]
    [InlineData(4096)]
    [InlineData(16 * 1024)]
    [InlineData(64 * 1024)]
    public void The_second_meta_page_is_found_at_any_page_size_if_the_first_is_torn(int pageBytes)
    {
        var small = BackendBuilder.Build([new BackendBucket("key", [([1], [2])])], 1);
        SetMetaField(small.AsSpan(BoltLayout.PageBytes), offset: 8, pageBytes);
        var pages = small.Chunk(BoltLayout.PageBytes).Select((page, number) => number == 0 ? new byte[page.Length] : page);
        _disk.WriteAll(Backend, [.. pages.SelectMany(page => page.Concat(new byte[pageBytes - page.Length]))]);

        using var file = _disk.Open(Backend, FileOpenMode.Read);

        Assert.True(new BoltReader(file).HasKeys("key"));
    }

    private static void SetMetaField(Span<byte> page, int offset, int value)
    {
        const int ChecksummedBytes = 56;
        var meta = page[BoltLayout.PageHeaderBytes..];
        BinaryPrimitives.WriteInt32LittleEndian(meta[offset..], value);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[ChecksummedBytes..], BoltLayout.Checksum(meta[..ChecksummedBytes]));
    }

    private void AssertRefusedWith(Type refusal)
    {
        Assert.Throws(refusal, () => new DirectoryReader(_disk, Options).Read());
        Assert.Throws(refusal, () =>
        {
            using var directory = TestDirectory.Open(_disk, Options);
            directory.Recover();
        });
    }

    /// <summary>Writes a log whose last record has a valid checksum.</summary>
    private void WriteLog(RecordType type, string hex)
    {
        var head = new RecordWriter();
        head.AddCrc();
        head.AddMetadata(TestDirectory.Metadata);
        head.AddSnapshotMarker(EntryId.Zero);
        head.AddState(TestDirectory.State(term: 1, commit: 0));
        var data = Convert.FromHexString(hex);
        var record = new System.Buffers.ArrayBufferWriter<byte>();
        var writer = new ProtoWriter(record);
        writer.Varint(1, (ulong)type);
        writer.Varint(2, Crc32C.Update(head.Crc, data));
        writer.Bytes(3, data);
        _disk.WriteAll(
            TestDirectory.FirstSegment, [.. head.Frames, .. BitConverter.GetBytes((long)record.WrittenCount), .. record.WrittenSpan]);
    }
}
