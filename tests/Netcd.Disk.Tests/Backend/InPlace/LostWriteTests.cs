using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Files;
using Netcd.TestKit.Files;
using Netcd.Wire;

namespace Netcd.Disk.Tests.Backend.InPlace;

/// <summary>A disk acknowledges a write, and keeps what the page held before or puts it elsewhere.</summary>
public sealed class LostWriteTests
{
    private const int PageBytes = BoltLayout.PageBytes;

    /// <summary>Small commits reuse the same few pages, so their older contents are intact nodes of every kind.</summary>
    [Fact]
    public void Any_older_content_of_a_used_page_is_refused()
    {
        using var model = new ModelBackend(seed: 1);
        model.Append(130, static _ => 3500); // Two levels of branches.
        model.Grant(300);
        var earlier = new List<byte[]>();
        for (var commit = 0; commit < 6; commit++)
        {
            earlier.Add(model.Disk.ReadAll(ModelBackend.Path));
            model.Append(1, static _ => 100);
            model.Grant(1);
            model.Commit();
        }

        var file = model.Disk.ReadAll(ModelBackend.Path);
        var refused = 0;
        foreach (var offset in UsedPages(model.Disk))
        {
            foreach (var old in earlier.Where(old => old.Length > offset && old[offset + 8] != 0))
            {
                if (!old.AsSpan(offset, PageBytes).SequenceEqual(file.AsSpan(offset, PageBytes)))
                {
                    AssertRefused(file, offset, old.AsSpan(offset, PageBytes));
                    refused++;
                }
            }
        }

        Assert.InRange(refused, 10, int.MaxValue);
    }

    [Fact]
    public void A_page_that_is_written_to_the_place_of_another_is_refused()
    {
        using var model = new ModelBackend(seed: 1);
        model.Append(8, static _ => 3500);
        model.Grant(300);
        model.Commit();
        var file = model.Disk.ReadAll(ModelBackend.Path);
        var pages = UsedPages(model.Disk);

        foreach (var (from, to) in pages.SelectMany(from => pages.Where(to => to != from).Select(to => (from, to))))
        {
            AssertRefused(file, to, file.AsSpan(from, PageBytes));
        }
    }

    [Fact]
    public void The_root_of_a_file_that_was_written_whole_is_vouched_for_by_its_last_page()
    {
        var disk = new MemoryFileSystem();
        BackendCheckpoint.Write(disk, "/old", [], consistentIndex: 1);
        BackendCheckpoint.Write(disk, "/new", [], consistentIndex: 2);
        const int Root = BoltLayout.HeaderPages * PageBytes;

        var refusal = Assert.Throws<DataDirectoryException>(
            () => ModelBackend.Open(With(disk.ReadAll("/new"), Root, disk.ReadAll("/old").AsSpan(Root, PageBytes))));

        Assert.NotNull(refusal.Damage);
    }

    /// <summary>bbolt keeps the root's sequence, and netcd 0.2.0 clears it.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_file_that_another_program_has_continued_gets_its_sums_with_the_next_commit(bool keepsSequence)
    {
        using var model = new ModelBackend(seed: 1);
        model.Append(1500, static _ => 3500);
        model.Commit();
        using (var file = model.Disk.Open(ModelBackend.Path, FileOpenMode.Edit))
        {
            var last = new BoltReader(file).Meta;
            var next = last with { Transaction = last.Transaction + 1, HasSums = false };
            var page = next.Encode();
            (keepsSequence ? last.Encode().AsSpan(40, 8) : []).CopyTo(page.AsSpan(40));
            BitConverter.TryWriteBytes(page.AsSpan(72), BoltLayout.Checksum(page.AsSpan(16, 56)));
            file.Write(next.Offset, page);
            Assert.Equal((next.Transaction, false), (new BoltReader(file).Transaction, new BoltReader(file).Meta.HasSums));
        }

        model.Restart(model.Disk);
        Assert.True(model.Store.NeedsShrinking);
        model.Commit();

        Assert.False(model.Store.NeedsShrinking);
        model.Check();
        using var committed = model.Disk.Open(ModelBackend.Path, FileOpenMode.Read);
        Assert.NotNull(new BoltReader(committed).FindBucket("key")!.Value.Sum);
    }

    [Fact]
    public void A_page_is_neither_marked_nor_freed_twice()
    {
        var allocator = new PageAllocator();
        allocator.Mark(first: 2, pages: 3);
        allocator.Free([(3, 1)]);

        Assert.Throws<InvariantViolatedException>(() => allocator.Free([(3, 1)]));
        Assert.Throws<InvariantViolatedException>(() => allocator.Mark(first: 4, pages: 1));
    }

    private static void AssertRefused(byte[] file, int offset, ReadOnlySpan<byte> page)
    {
        var disk = With(file, offset, page);
        var refusal = Assert.Throws<DataDirectoryException>(() => ModelBackend.Open(disk));
        Assert.Equal((DamagedPart.Backend, offset), (refusal.Damage?.Part, refusal.Damage?.Offset));
        Assert.Throws<DataDirectoryException>(() =>
        {
            using var copied = StoredV3Data.Open(disk, ModelBackend.Path); // As a backup reads it.
            copied.Buckets.ToList().ForEach(static bucket => bucket.Read(static (_, _) => { }));
        });
    }

    private static MemoryFileSystem With(byte[] file, int offset, ReadOnlySpan<byte> page)
    {
        var damaged = file.ToArray();
        page.CopyTo(damaged.AsSpan(offset));
        var disk = new MemoryFileSystem();
        disk.WriteAll(ModelBackend.Path, damaged);
        return disk;
    }

    private static List<int> UsedPages(MemoryFileSystem disk)
    {
        using var file = disk.Open(ModelBackend.Path, FileOpenMode.Read);
        var reader = new BoltReader(file);
        var pages = new List<int>();
        foreach (var root in reader.Buckets.Select(name => reader.FindBucket(name)!.Value).Append(reader.Root))
        {
            new BoltTreeWalker(reader, static (_, _) => { }) { OnNode = node => pages.Add((int)node.Offset) }.Read(root);
        }

        return pages.FindAll(static offset => offset % PageBytes == 0);
    }
}
