using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Files;
using Netcd.TestKit.Files;

namespace Netcd.Disk.Tests.Backend.InPlace;

public sealed class BackendStoreTests
{
    [Theory]
    [InlineData(1, 100)]
    [InlineData(2, 3_000)]
    [InlineData(3, 9_000)]
    [InlineData(4, 300_000)]
    public void Random_commits_compactions_and_restarts_keep_every_revision(int seed, int valueBytesMax)
    {
        var random = new Random(seed);
        using var model = new ModelBackend(seed);
        for (var step = 0; step < 30; step++)
        {
            var revisions = random.Next(3) == 0 ? random.Next(4) : random.Next(Math.Min(600, 1_000_000 / valueBytesMax));
            model.Append(revisions, r => r.Next(valueBytesMax));
            model.Grant(random.Next(50));
            if (random.Next(4) == 0 && model.Store.CompactedRevision == model.State.Compacted)
            {
                model.Append(1, static _ => 1);
                model.Compact(random.NextDouble());
            }

            model.Commit();
            if (random.Next(6) == 0)
            {
                model.Restart(model.Disk.Crash(CrashKind.LoseUnsynced, (ulong)step));
            }

            model.Check();
        }
    }

    [Fact]
    public void A_compaction_announces_its_reads_and_reads_little_more_than_it_discards()
    {
        const int ValueBytes = 5100;
        using var model = new ModelBackend(seed: 1);
        model.Append(4000, static _ => ValueBytes);
        model.Commit();
        model.Compact(share: 0.01);
        var announced = new List<(long Start, long End)>();
        var (reads, unannounced) = (0, 0);
        model.Disk.OnPrefetch = (offset, bytes) => announced.Add((offset, offset + bytes));
        model.Disk.OnRead = (_, offset, bytes) =>
        {
            reads++;
            unannounced += announced.Exists(range => range.Start <= offset && offset + bytes <= range.End) ? 0 : 1;
        };

        model.Commit();

        Assert.Equal(model.State.Compacted, model.Store.CompactedRevision);
        Assert.InRange(reads, model.State.Dead.Count, 2 * model.State.Dead.Count);
        Assert.InRange(unannounced, 0, reads / 20);
        Assert.InRange(announced.Sum(static range => range.End - range.Start), 1, 4 * ValueBytes * model.State.Dead.Count);
        model.Check();
    }

    [Theory]
    [InlineData(500, 20_000, 0.9)]
    [InlineData(4_050, 6_000, 0.9)]
    [InlineData(4_050, 6_000, 0.3)]
    [InlineData(2_100, 6_000, 0.5)]
    [InlineData(70_000, 300, 0.9)]
    public void The_file_shrinks_to_one_and_a_half_times_its_content(int valueBytes, int revisions, double discarded)
    {
        using var model = new ModelBackend(seed: 1);
        model.Append(revisions, _ => valueBytes);
        model.Commit();

        model.Compact(discarded);
        model.Settle();

        model.Check();
        Assert.InRange(model.Disk.ReadAll(ModelBackend.Path).Length, 0, 1.5 * model.State.Live.Count() * (valueBytes + 33));
    }

    [Fact]
    public void Small_steps_finish_and_leave_the_spare_space_until_it_is_withdrawn()
    {
        using var model = new ModelBackend(seed: 1);
        model.Append(4_000, static _ => 1_000);
        model.Commit();
        Assert.InRange(model.Store.AppendedBytes, 4_000_000, 6_000_000);
        model.StepBytesMax = 128 << 10;
        model.Store.SpareBytes = 2_000_000;

        model.Compact(0.8);
        Assert.InRange(model.Settle(), 6, 20); // A step reads only the 800 values that survive.
        Assert.InRange(model.Disk.ReadAll(ModelBackend.Path).Length - model.Store.UsedBytes, 1_900_000, 2_500_000);

        model.Store.SpareBytes = 0;
        model.Settle();
        model.Check();
        Assert.InRange(model.Disk.ReadAll(ModelBackend.Path).Length - model.Store.UsedBytes, 0, 500_000);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_commit_writes_only_what_has_changed(bool isFirstAfterStart)
    {
        using var model = new ModelBackend(seed: 1);
        model.Append(20_000, static _ => 300);
        model.Grant(isFirstAfterStart ? 0 : 20_000); // A start keeps only the pages of the keys.
        model.Settle();
        if (isFirstAfterStart)
        {
            model.Restart(model.Disk);
        }

        var before = model.Disk.ReadAll(ModelBackend.Path).Chunk(BoltLayout.PageBytes).ToList();

        model.Append(1, static _ => 300);
        model.Grant(1);
        model.Commit();

        var after = model.Disk.ReadAll(ModelBackend.Path).Chunk(BoltLayout.PageBytes).Index();
        Assert.InRange(after.Count(page => page.Index >= before.Count || !page.Item.SequenceEqual(before[page.Index])), 1, 14);
    }

    [Theory]
    [InlineData(CrashKind.KillProcess)]
    [InlineData(CrashKind.LoseUnsynced)]
    [InlineData(CrashKind.TearSectors)]
    public void A_crash_at_any_write_or_sync_leaves_the_last_commit_or_the_next(CrashKind kind) => FailEachOperation(
        keepFailing: true,
        (model, operation) =>
        {
            var last = model.Store.Index;
            model.Restart(model.Disk.Crash(kind, (ulong)operation));
            Assert.InRange(model.Store.Index, last, last + 1);
            model.Check();
        });

    [Fact]
    public void After_a_failed_write_or_sync_the_next_commit_succeeds_and_is_durable() => FailEachOperation(
        keepFailing: false,
        (model, operation) =>
        {
            model.Settle();
            var last = model.Store.Index;
            model.Restart(model.Disk.Crash(CrashKind.TearSectors, (ulong)operation));
            Assert.Equal(last, model.Store.Index);
            model.Check();
        });

    [Fact]
    public void A_flipped_bit_in_any_used_byte_is_refused_or_changes_nothing()
    {
        using var model = new ModelBackend(seed: 1);
        model.Append(12, static random => random.Next(900));
        model.Grant(40);
        model.Commit();
        var (file, refusals) = (model.Disk.ReadAll(ModelBackend.Path), 0);
        for (var at = 2 * BoltLayout.PageBytes; at < file.Length; at += file[at] == 0 || at % BoltLayout.PageBytes > 100 ? 37 : 1)
        {
            var (disk, damaged) = (new MemoryFileSystem(), file.ToArray());
            damaged[at] ^= (byte)(1 << (at % 8));
            disk.WriteAll(ModelBackend.Path, damaged);
            try
            {
                model.Restart(disk);
            }
            catch (DataDirectoryException)
            {
                refusals++;
                continue;
            }

            model.Check();
        }

        Assert.InRange(refusals, 100, int.MaxValue);
    }

    [Fact]
    public void A_damaged_value_stays_damaged_when_its_leaf_is_rewritten()
    {
        using var model = new ModelBackend(seed: 1);
        model.Append(2, static _ => 500);
        model.Commit();
        var record = model.State.Records[0];
        using (var file = model.Disk.Open(ModelBackend.Path, FileOpenMode.Edit))
        {
            file.Write(model.Disk.ReadAll(ModelBackend.Path).AsSpan().IndexOf(record.Value), [(byte)~record.Value[0]]);
        }

        var reports = new List<Damage>();
        model.Store.OnDamage = reports.Add;
        model.Append(1, static _ => 500);
        model.Commit();

        Assert.Equal((record.Id, record.Id), Assert.Single(reports).Revisions);
        Assert.Throws<DataDirectoryException>(() => model.Store.Read(record.Id, new byte[500], mayBlock: true));
        Assert.Throws<DataDirectoryException>(() => ModelBackend.Open(model.Disk));
    }

    [Fact]
    public void A_value_that_moves_during_its_read_is_read_again()
    {
        using var model = new ModelBackend(seed: 1);
        model.Append(500, static _ => 2000);
        model.Commit();
        var (record, value) = (model.State.Records[^1], new byte[2000]);
        model.Disk.Reading = () =>
        {
            model.Disk.Reading = null;
            model.Compact(share: 1);
            model.Settle();
        };

        Assert.Equal(ValueRead.Done, model.Store.Read(record.Id, value, mayBlock: true));

        Assert.Equal(record.Value, value);
        Assert.InRange(model.Store.Bytes, 0, 400_000);
    }

    /// <summary>Runs commits that append, compact and shrink, and fails each of their operations in turn.</summary>
    private static void FailEachOperation(bool keepFailing, Action<ModelBackend, int> recover)
    {
        for (var operation = 1; ; operation++)
        {
            using var model = new ModelBackend(seed: 1);
            model.Disk.FailAt(operation, DiskError.InputOutput, keepFailing);
            try
            {
                model.Append(150, static random => random.Next(10_000));
                model.Commit();
                model.Append(3, static random => random.Next(100));
                model.Grant(100);
                model.Commit();
                model.Compact(share: 0.9);
                model.Settle();
                Assert.InRange(model.Disk.ReadAll(ModelBackend.Path).Length, 0, 400_000);
                Assert.InRange(operation, 20, 200);
                return;
            }
            catch (DiskFailedException)
            {
                recover(model, operation);
            }
        }
    }
}
