using System.Buffers;
using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Files;
using Netcd.Disk.Snapshots;
using Netcd.Mvcc.Persistence;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;
using Netcd.Server.Memory;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Server.Snapshots;
using Netcd.Server.State;
using Netcd.Store.V2;
using Netcd.Store.V2.Persistence;

namespace Netcd.Server.Driver;

/// <summary>Receives snapshots. Writes and loads them off the driver thread, so the driver only has to swap them in.</summary>
internal sealed class SnapshotReceiver(
    DataDirectory directory,
    MemberDriver driver,
    V2StoreReader keys,
    DriverInbox inbox,
    MemberLifetime life,
    IMemberThreads threads,
    MemoryBudget memory,
    TimeProvider time,
    ILogger logger)
{
    private const int BufferBytes = 64 * 1024;

    private int _receivingCount;
    private volatile SnapshotProgress _progress = new(StartedAt: 0);

    /// <summary>Whether a snapshot is arriving or being loaded. Any thread.</summary>
    public bool IsReceiving => Volatile.Read(ref _receivingCount) > 0;

    /// <summary>How far that snapshot is; null without one. Any thread.</summary>
    public SnapshotProgress? Progress => IsReceiving ? _progress : null;

    /// <summary>Completes when Raft has processed the snapshot. Any thread.</summary>
    /// <exception cref="IOException">The snapshot could not be stored.</exception>
    public async Task ReceiveAsync(
        Stream data,
        Func<Message> readMessage,
        Func<Memory<byte>, ValueTask<int>> readBackend,
        CancellationToken cancellationToken)
    {
        try
        {
            await PassToDriverAsync(await StoreAsync(data, readMessage, readBackend, cancellationToken));
        }
        catch (DiskFailedException)
        {
            life.ReportHeldUp();
            throw;
        }
    }

    private async Task<ReceivedSnapshot> StoreAsync(
        Stream data,
        Func<Message> readMessage,
        Func<Memory<byte>, ValueTask<int>> readBackend,
        CancellationToken cancellationToken)
    {
        var file = directory.ReceiveSnapshot();
        var backend = directory.ReceiveBackend(MvccLoader.WriteHeader);
        Message? message = null;
        var bytes = 0L;
        var progress = _progress = new SnapshotProgress(time.GetTimestamp());
        Interlocked.Increment(ref _receivingCount);
        try
        {
            bytes = await CopyAsync(buffer => data.ReadAsync(buffer, cancellationToken), file.Data, CountData);
            message = readMessage();
            var metadata = message.Snapshot ?? throw new IOException("the message has no snapshot");
            MemberLog.ReceivesSnapshot(logger, metadata.Id.Index, message.From);
            var backendBytes = backend is null ? 0 : await CopyAsync(readBackend, backend.Data, CountBackend);
            _progress = progress with { IsLoading = true };
            await threads.SwitchFor(new LongWork(estimateNs: backendBytes), CancellationToken.None);
            return new ReceivedSnapshot(message, file, backend, Load(file, backend, metadata, bytes, backendBytes));
        }
        catch (Exception failure)
        {
            file.Dispose();
            backend?.Dispose();
            if (failure is OutOfMemoryException)
            {
                throw new IOException(memory.DescribeShortage(bytes, Math.Max(progress.Bytes, progress.ExpectedBytes) - bytes));
            }

            if (failure is DiskFailedException { Error: DiskError.Full } && directory.Repairs.ListAside() is [_, ..] aside)
            {
                // The sender verifies all that it reads. So once the rest has arrived, the damaged files are not the only copy.
                if (message is null)
                {
                    await data.CopyToAsync(Stream.Null, cancellationToken);
                    _ = readMessage();
                }

                for (var rest = new byte[BufferBytes]; await readBackend(rest) > 0;)
                {
                    await Task.Yield();
                }

                await Task.Yield(); // Leave the socket thread.
                directory.Repairs.DeleteAside();
                MemberLog.RepairMadeRoom(logger, string.Join(", ", aside));
            }

            throw;
        }
        finally
        {
            Interlocked.Decrement(ref _receivingCount);
        }

        void CountData(long count) => _progress = progress = progress with { Bytes = count };

        void CountBackend(long count) =>
            _progress = progress = progress with { Bytes = bytes + count, ExpectedBytes = (bytes + backend.ExpectedBytes) ?? 0 };
    }

    private static async Task<long> CopyAsync(Func<Memory<byte>, ValueTask<int>> readAsync, IBufferWriter<byte> to, Action<long> onCopied)
    {
        for (var total = 0L; ;)
        {
            var buffer = to.GetMemory(BufferBytes);
            var filled = 0;
            while (filled < buffer.Length && await readAsync(buffer[filled..]) is > 0 and var count)
            {
                filled += count;
                onCopied(total += count);
            }

            await Task.Yield(); // Leave the socket thread, which also carries heartbeats: the next steps block on the disk.
            to.Advance(filled);
            if (filled < buffer.Length)
            {
                return total;
            }
        }
    }

    private AppliedState Load(IncomingSnapshot file, IncomingBackend? backend, SnapshotMetadata metadata, long bytes, long backendBytes)
    {
        var snapshot = metadata.Id;
        try
        {
            if (bytes == 0 && backend?.ReadMembership() is { Features.LacksV2: true, Members.Count: > 0 } stored)
            {
                file.Data.Write(SnapshotData.Encode(stored).Span);
            }

            file.Finish(metadata);
            var state = AppliedState.Load(file.ReadData(), backend is null ? null : backend.Finish, backendBytes <= memory.ValueCacheBytes);
            if (backend is not null && state.ConsistentIndex != snapshot.Index)
            {
                throw new IOException(
                    $"the v3 keys sent with the snapshot are at index {state.ConsistentIndex}, not {snapshot.Index}");
            }

            if (backend is not null)
            {
                state.Attach(backend.Store, memory, logger);
                if (!backend.Store.IsFromNetcd) // Add netcd's markers, or the next start would not enforce the users.
                {
                    var cluster = state.Cluster.ToBackend(snapshot.Term);
                    backend.Store.Commit(new BackendCommit(snapshot.Index, cluster, state.Freeze().Buckets));
                }
            }

            return state;
        }
        catch (Exception malformed) when (malformed is V2StoreFormatException or MemberStartException)
        {
            throw new IOException($"the snapshot's data is not a store: {malformed.Message}", malformed);
        }
        catch (MvccFormatException malformed)
        {
            throw new IOException($"the v3 keys sent with the snapshot cannot be read: {malformed.Message}", malformed);
        }
    }

    /// <summary>etcd 3.6 and later send a new v2 store. It may replace one that has nothing to lose.</summary>
    private bool MayStartAnew(ReceivedSnapshot received) => received.State.Cluster.View.Features.AdmitsEtcd36 && !V2Rollback.HasData(keys);

    private async Task PassToDriverAsync(ReceivedSnapshot received)
    {
        var done = threads.CreateWaiter();
        inbox.Post(() =>
        {
            var v2Index = received.State.V2Store.CurrentIndex;
            if (received.Message.Snapshot?.Id.Index > driver.Node.CommitIndex && v2Index < keys.CurrentIndex && !MayStartAnew(received))
            {
                received.Dispose();
                done.SetException(new IOException(
                    $"its v2 index {v2Index} is behind this member's {keys.CurrentIndex}. If the leader is an etcd 3.6 or later, "
                    + "it has no v2 data: back up this member's, move its data directory away, and start it with --rejoin"));
            }
            else if (driver.TryInstallSnapshot(received))
            {
                done.SetResult();
            }
            else
            {
                done.SetException(new IOException("an earlier snapshot is not saved yet: the disk is slow or full"));
            }
        });
        if (await Task.WhenAny(done.Task, life.Completion) != done.Task)
        {
            received.Dispose();
            throw new IOException("the member stops");
        }

        await done.Task;
    }
}
