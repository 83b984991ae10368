using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Scheduling;
using Netcd.Server.Storage;
using Netcd.TestKit.Files;
using Netcd.TestKit.Processes;

namespace Netcd.Server.Tests.Scheduling;

/// <summary>The WAL's queue on real threads, which the simulator replaces. No tick hides a lost wakeup here.</summary>
[Trait("Threads", "Real")]
public sealed class DriverThreadsTests
{
    private const int Writes = 3000;

    private static readonly DataDirectoryOptions Options = new() { Path = "/data", SegmentBytes = 8192 };

    [Theory]
    [InlineData(1)]
    [InlineData(64)]
    public async Task All_writes_become_durable_in_order_beside_operations_of_another_thread(int window)
    {
        var disk = new MemoryFileSystem();
        using var directory = DataDirectory.Open(disk, Options, NullLogger.Instance);
        directory.Create(new WalMetadata(new MemberId(1), new ClusterId(2)));
        var driver = new WritingDriver(directory.Wal, window);

        DriverThreads.Start(driver);
        while (!driver.Done.IsCompleted)
        {
            await Task.WhenAny(driver.Queue.RunAsync(static () => { }), driver.Done).WaitAsync(Poll.Deadline);
        }

        await driver.Done;
        using var after = DataDirectory.Open(disk.Crash(CrashKind.LoseUnsynced, seed: 1), Options, NullLogger.Instance);
        Assert.Equal(Writes, after.Recover(static _ => false).Entries.Count);
    }

    /// <summary>Keeps a window of writes unsynced. Every other write also commits, and so is written during a sync.</summary>
    private sealed class WritingDriver : IDriverLoop
    {
        private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly int _window;
        private Action _wake = static () => { };
        private long _queued;
        private long _synced;
        private ulong _commit;
        private int _runningCount;

        public WritingDriver(Wal wal, int window)
        {
            _window = window;
            Queue = new WalQueue(wal, DedicatedThreads.Instance, () => _wake());
        }

        public WalQueue Queue { get; }

        public Task Done => _done.Task;

        public RaftNode Node => throw new NotSupportedException();

        public IJob WalWrite => Queue.WriteJob;

        public IJob WalSync => Queue.SyncJob;

        public bool IsFinished => Done.IsCompleted;

        public bool IsDue => Queue.HasProgress || MayWrite;

        private bool MayWrite => _queued < Math.Min(Writes, _synced + _window);

        public void OnWork(Action wake) => _wake = wake;

        public void RunIfShort()
        {
        }

        public ITimer TickByTimer(TimeSpan interval, TimeProvider time) => throw new NotSupportedException();

        public void TickByPolling(TimeSpan interval) => throw new NotSupportedException();

        public int PollTick() => int.MaxValue;

        public void Run()
        {
            if (Record.Exception(Iterate) is { } failure)
            {
                _done.TrySetException(failure);
            }
            else if (_synced == Writes)
            {
                _done.TrySetResult();
            }
        }

        public void Complete() => Interlocked.Decrement(ref _runningCount);

        private void Iterate()
        {
            Assert.Equal(1, Interlocked.Increment(ref _runningCount));
            while (Queue.TryTakeProgress(out var progress)) // This asserts the queue's invariants.
            {
                _synced = progress is { Event: WalEvent.Synced, Write: { } write } ? write.Number : _synced;
            }

            if (MayWrite)
            {
                var id = new EntryId(Term: 1, (ulong)++_queued);
                _commit = _queued % 2 == 0 ? (ulong)_synced : _commit;
                Queue.Add(
                    new LogWrite
                    {
                        Number = _queued,
                        Snapshot = null,
                        Entries = [new Entry { Type = EntryType.Normal, Id = id }],
                        HardState = new HardState(Term: 1, MemberId.None, _commit),
                        MustSync = true,
                        Last = id,
                    },
                    installSnapshot: null);
            }
        }
    }
}
