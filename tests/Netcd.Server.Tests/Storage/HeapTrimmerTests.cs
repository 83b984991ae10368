using Netcd.Server.Memory;

namespace Netcd.Server.Tests.Storage;

/// <summary>When the member collects garbage, on a model of the runtime's heap. A tick is 100 ms.</summary>
public sealed class HeapTrimmerTests
{
    private const long MB = 1_000_000;

    private readonly ModelHeap _heap = new();
    private readonly HeapTrimmer _trimmer;
    private long _releasedBytes;

    public HeapTrimmerTests() => _trimmer = new HeapTrimmer(_heap, TimeSpan.FromMilliseconds(500));

    [Fact]
    public void A_small_v3_store_leaves_the_heap_to_the_runtime()
    {
        _heap.BlockBytes = 10 * MB;

        Run(ticks: 100, garbagePerTick: 50 * MB);

        Assert.Equal((0, 0), (_heap.Collections, _heap.Compactions));
    }

    [Fact]
    public void Garbage_stays_far_below_the_size_of_the_store_and_an_idle_member_stops_collecting()
    {
        _heap.BlockBytes = 2000 * MB;

        Run(ticks: 1000, garbagePerTick: 5 * MB);
        Assert.InRange(_heap.CommittedBytes, 2000 * MB, 2130 * MB);
        Assert.InRange(_heap.Collections, 30, 100);

        Run(ticks: 100);
        var collections = _heap.Collections;
        Run(ticks: 10_000);
        Assert.Equal((collections, 0), (_heap.Collections, _heap.Compactions));
    }

    [Theory]
    [InlineData(2000, 2000, 1)]
    [InlineData(2000, 800, 0)] // Moving the rest would take long.
    [InlineData(300, 300, 0)] // Background collections return it in time.
    public void Released_blocks_are_returned_within_ten_seconds(long storeMB, long releasedMB, int compactions)
    {
        Fill(storeMB);

        Release(releasedMB);
        Run(ticks: 100);

        Assert.InRange(_heap.CommittedBytes - _heap.BlockBytes, 0, 100 * MB);
        Assert.Equal(compactions, _heap.Compactions);
    }

    [Fact]
    public void A_heap_with_many_objects_is_never_compacted()
    {
        _heap.SmallObjectBytes = 400 * MB;
        Fill(storeMB: 2000);

        Release(megabytes: 2000);
        Run(ticks: 300);

        Assert.InRange(_heap.CommittedBytes, 400 * MB, 650 * MB);
        Assert.Equal(0, _heap.Compactions);
    }

    [Theory]
    [InlineData(true, 5000)]
    [InlineData(false, 50)]
    public void Blocks_that_a_snapshot_or_reader_held_are_returned_later(bool isSnapshot, int ticksHeld)
    {
        Fill(storeMB: 2000);
        Release(megabytes: 2000);
        (_heap.HeldBytes, _heap.GarbageBytes) = (_heap.GarbageBytes, 0);
        Run(ticksHeld, isBusy: isSnapshot);

        (_heap.HeldBytes, _heap.GarbageBytes) = (0, _heap.HeldBytes);
        Run(ticks: 50);

        Assert.InRange(_heap.CommittedBytes, 0, 60 * MB);
    }

    [Fact]
    public void The_log_of_a_start_is_returned_even_if_the_first_collection_finds_it_alive()
    {
        (_heap.BlockBytes, _heap.HeldBytes) = (2000 * MB, 1000 * MB);
        Run(ticks: 3, isBusy: true);

        (_heap.HeldBytes, _heap.GarbageBytes) = (0, _heap.HeldBytes);
        Run(ticks: 97, isBusy: true);

        Assert.InRange(_heap.CommittedBytes, 2000 * MB, 2100 * MB);
    }

    [Theory]
    [InlineData(500, 1)]
    [InlineData(200, 0)]
    public void Gaps_are_compacted_if_they_are_most_of_the_heap_and_else_left_alone(long releasedMB, int compactions)
    {
        Fill(storeMB: 600);
        Release(releasedMB);
        _heap.GapBytes = releasedMB * MB;

        Run(ticks: 2000);
        var collections = _heap.Collections;
        Run(ticks: 2000);

        Assert.Equal((collections, compactions), (_heap.Collections, _heap.Compactions));
    }

    [Theory]
    [InlineData(2, 0)] // A list every two seconds.
    [InlineData(0, 4)] // The runtime commits one more region, and returns it.
    public void Gaps_are_left_alone_under_a_light_load_too(long burstMB, long swingMB)
    {
        Fill(storeMB: 600);
        Release(megabytes: 200);

        for (var round = 0; round < 200; round++)
        {
            _heap.GapBytes = (200 + (round % 2 * swingMB)) * MB;
            Run(ticks: 1, garbagePerTick: burstMB * MB);
            Run(ticks: burstMB > 0 ? 19 : 9);
        }

        Assert.InRange(_heap.Collections, 25, 100);
    }

    private void Fill(long storeMB)
    {
        _heap.BlockBytes = storeMB * MB;
        Run(ticks: 10);
    }

    private void Release(long megabytes)
    {
        _heap.BlockBytes -= megabytes * MB;
        _heap.GarbageBytes += megabytes * MB;
        _releasedBytes += megabytes * MB;
    }

    private void Run(int ticks, long garbagePerTick = 0, bool isBusy = false)
    {
        for (var tick = 0; tick < ticks; tick++)
        {
            _heap.Allocate(garbagePerTick);
            _trimmer.Tick(_heap.BlockBytes, _releasedBytes, isBusy);
        }
    }

    /// <summary>Like the runtime, it returns 16 MB per background collection, and never the gaps between live objects.</summary>
    private sealed class ModelHeap : IManagedHeap
    {
        private FullCollection _last;

        public long BlockBytes { get; set; }

        public long SmallObjectBytes { get; set; } = 10 * MB;

        public long HeldBytes { get; set; }

        public long GarbageBytes { get; set; }

        public long GapBytes { get; set; }

        public long CommittedBytes { get; private set; }

        public int Collections { get; private set; }

        public int Compactions { get; private set; }

        public long AllocatedBytes { get; private set; }

        public long UsedBytes => BlockBytes + SmallObjectBytes + HeldBytes + GarbageBytes;

        public void Allocate(long garbageBytes)
        {
            GarbageBytes += garbageBytes;
            AllocatedBytes += garbageBytes;
            CommittedBytes = Math.Max(CommittedBytes, UsedBytes);
        }

        public FullCollection ReadLastCollection() => _last;

        public void CollectInBackground()
        {
            Collections++;
            Collect(CommittedBytes - (16 * MB));
        }

        public void Compact()
        {
            (Compactions, GapBytes) = (Compactions + 1, 0);
            Collect(committedBytes: 0);
        }

        private void Collect(long committedBytes)
        {
            GarbageBytes = 0;
            CommittedBytes = Math.Max(committedBytes, UsedBytes + GapBytes);
            _last = new FullCollection(_last.Number + 1, UsedBytes, SmallObjectBytes, CommittedBytes);
        }
    }
}
