using System.Buffers;
using System.Buffers.Binary;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.TestKit.Files;

namespace Netcd.Disk.Tests.Backend;

/// <summary>bbolt files without page checksums, as etcd writes them, whose damage would overflow the stack or the heap.</summary>
public sealed class MalformedTreeTests
{
    private const int MetaChecksummedBytes = 56;
    private const int PageBytes = 4096;

    private readonly byte[] _file =
        BackendBuilder.Build([new BackendBucket("lease", [([1], new byte[4000]), ([2], new byte[4000])])], 1);

    [Theory]
    [InlineData(0)]
    [InlineData(-2)]
    [InlineData(int.MaxValue)]
    public void An_impossible_page_size_is_refused(int pageBytes)
    {
        foreach (var page in (int[])[0, 1])
        {
            var meta = _file.AsSpan((page * PageBytes) + BoltLayout.PageHeaderBytes);
            BinaryPrimitives.WriteInt32LittleEndian(meta[8..], pageBytes);
            var sum = BoltLayout.Checksum(meta[..MetaChecksummedBytes]);
            BinaryPrimitives.WriteUInt64LittleEndian(meta[MetaChecksummedBytes..], sum);
        }

        Assert.Contains("meta pages", Assert.Throws<DataDirectoryException>(() => Open(_file)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_cycle_is_refused_at_a_depth_that_does_not_grow_with_the_file()
    {
        var top = (int)Open(_file).FindBucket("lease")!.Value.Offset;
        Assert.Equal(BoltLayout.BranchFlag, _file[top + 8]);
        BinaryPrimitives.WriteInt64LittleEndian(_file.AsSpan(ElementAt(top, 1) + 8), top / PageBytes);
        var pairs = 0;

        Assert.Throws<DataDirectoryException>(() => Open([.. _file, .. new byte[1000 * PageBytes]]).ReadPairs("lease", (_, _) => pairs++));

        Assert.InRange(pairs, 1, BoltReader.DepthMax);
    }

    [Fact]
    public void Overlapping_keys_are_refused()
    {
        var top = (int)Open(_file).FindBucket("lease")!.Value.Offset;
        byte[] file = [.. _file, .. new byte[20 * PageBytes]];
        foreach (var element in (int[])[0, 1])
        {
            BinaryPrimitives.WriteInt32LittleEndian(file.AsSpan(ElementAt(top, element) + 4), 65_000);
        }

        var refusal = Assert.Throws<DataDirectoryException>(() => Open(file).HasKeys("lease"));

        Assert.Contains("passes its end", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_damaged_file_from_a_leader_is_refused_before_it_is_adopted()
    {
        var output = new ArrayBufferWriter<byte>();
        SnapshotBackend.Write(
            snapshotIndex: 1, BackendMembership.Empty, [new BucketSource("key", take => take([1], new byte[3000]))], output);
        var reader = Open(output.WrittenSpan.ToArray());
        var file = output.WrittenSpan[..(int)reader.EndOffset].ToArray();
        file[reader.FindBucket("key")!.Value.Offset + 8] = 0xff;
        using var incoming = new IncomingBackend(new MemoryFileSystem(), "/db", static (stored, header) => header.Write(stored));
        incoming.Data.Write(file);

        Assert.Throws<DataDirectoryException>(() => incoming.Finish(buckets: [], static (_, _, _) => { }, static (_, _, _) => { }));
    }

    private static int ElementAt(int page, int index) => page + BoltLayout.PageHeaderBytes + (index * BoltLayout.ElementBytes);

    private static BoltReader Open(byte[] file)
    {
        var disk = new MemoryFileSystem();
        disk.WriteAll("/db", file);
        return new BoltReader(disk.Open("/db", FileOpenMode.Read));
    }
}
