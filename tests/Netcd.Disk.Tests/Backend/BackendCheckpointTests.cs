using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text.RegularExpressions;
using Netcd.Disk.Backend;
using Netcd.TestKit.Files;

namespace Netcd.Disk.Tests.Backend;

public sealed partial class BackendCheckpointTests
{
    private const string Directory = TestDirectory.Root + "/member/snap";
    private const string FilePath = Directory + "/db";
    private const int PageBytes = 4096;

    private static readonly CultureInfo Culture = CultureInfo.InvariantCulture;

    /// <summary>Covers an empty bucket up to a three-level tree, including pairs that are larger than a page.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(40)]
    [InlineData(2_000)]
    [InlineData(60_000)]
    public void A_bucket_of_any_size_round_trips(int count)
    {
        var disk = NewDisk();
        var pairs = Pairs(count);

        var bytes = Write(disk, pairs);

        Assert.Equal(bytes, disk.ReadAll(FilePath).Length);
        var found = Read(disk);
        Assert.Equal(pairs.Count, found.Count);
        Assert.All(pairs.Zip(found), pair =>
        {
            Assert.Equal(pair.First.Key, pair.Second.Key);
            Assert.Equal(pair.First.Value, pair.Second.Value);
        });
    }

    /// <summary>Covers a file within the first block of checksums, and one beyond it.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(40)]
    [InlineData(2_000)]
    public void A_file_is_written_in_one_pass_and_equals_the_stream(int count)
    {
        var (disk, pairs, stream) = (NewDisk(), Pairs(count), new ArrayBufferWriter<byte>());
        var passes = 0;
        var bucket = new BucketSource("key", take =>
        {
            passes++;
            pairs.ForEach(pair => take(pair.Key, pair.Value));
        });

        BackendCheckpoint.Write(disk, FilePath, [bucket], consistentIndex: 9);

        Assert.Equal(1, passes);
        BackendCheckpoint.Write([bucket], consistentIndex: 9, stream);
        Assert.Equal(stream.WrittenSpan, disk.ReadAll(FilePath));
    }

    [Fact]
    public void A_corrupt_byte_is_detected_at_any_offset()
    {
        var disk = NewDisk();
        Write(disk, Pairs(count: 300));
        var original = disk.ReadAll(FilePath);
        for (var offset = 0; offset < original.Length; offset += 37)
        {
            var damaged = original.ToArray();
            damaged[offset] ^= 0x10;
            disk.WriteAll(FilePath, damaged);

            var failure = Assert.Throws<DataDirectoryException>(() => Read(disk));

            Assert.Equal(FilePath, failure.Path);
            var range = DamagedRange().Match(failure.Problem);
            Assert.InRange(offset, int.Parse(range.Groups[1].Value, Culture), int.Parse(range.Groups[2].Value, Culture));
        }
    }

    [Fact]
    public void A_truncated_file_is_detected()
    {
        var disk = NewDisk();
        Write(disk, Pairs(count: 300));
        var original = disk.ReadAll(FilePath);
        for (var length = 0; length < original.Length - PageBytes; length += 499)
        {
            disk.WriteAll(FilePath, original.AsSpan(0, length));
            Assert.Equal(FilePath, Assert.Throws<DataDirectoryException>(() => Read(disk)).Path);
        }
    }

    [GeneratedRegex("^is damaged between byte ([0-9]+) and byte ([0-9]+): ")]
    private static partial Regex DamagedRange();

    private static MemoryFileSystem NewDisk()
    {
        var disk = new MemoryFileSystem();
        disk.CreateDirectory(Directory);
        return disk;
    }

    private static List<(byte[] Key, byte[] Value)> Pairs(int count) => [.. Enumerable.Range(0, count).Select(i =>
    {
        var key = new byte[17];
        BinaryPrimitives.WriteInt32BigEndian(key, i);
        return (key, new byte[i % 1_000 == 7 ? 10_000 : i % 90]);
    })];

    private static long Write(MemoryFileSystem disk, List<(byte[] Key, byte[] Value)> pairs)
    {
        var bucket = new BucketSource("key", take => pairs.ForEach(pair => take(pair.Key, pair.Value)));
        return BackendCheckpoint.Write(disk, FilePath, [bucket], consistentIndex: 9);
    }

    private static List<(byte[] Key, byte[] Value)> Read(MemoryFileSystem disk)
    {
        var pairs = new List<(byte[], byte[])>();
        BackendCheckpoint.Read(disk, FilePath, ["key"], (_, key, value) => pairs.Add((key.ToArray(), value.ToArray())));
        return pairs;
    }
}
