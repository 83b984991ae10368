using System.Buffers;
using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Usage;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Wire;

namespace Netcd.Server.Quotas;

/// <summary>Frees space in a full v3 store or prefix by compacting the older half of the history, one at a time. Thread-safe.</summary>
/// <remarks>The newer half, and at least <c>revisionsMin</c>, stay for watches that lag and for reads in pages.</remarks>
internal sealed class QuotaCompaction(
    MvccStore store, long revisionsMin, Proposer proposals, IMemberThreads threads, TimeProvider time, ILogger logger)
{
    private const int RevisionField = 1;
    private const int RestTicks = 10;

    /// <summary>The minimum is waived if deleted keys are one part in this many.</summary>
    private const int DeletedShare = 10;

    private readonly Lock _gate = new();
    private readonly BackgroundJob _proposing = new("compaction near the quota", JobFailure.IsLogged, time, logger);
    private Task _measuring = Task.CompletedTask;
    private long _sweptRevision;
    private long _releasedRevision;
    private int _restTicksLeft;

    /// <summary>Whether to compact ahead of need. Otherwise current keys near the limit would cause a compaction at each tick.</summary>
    public bool HasRested => Volatile.Read(ref _restTicksLeft) == 0;

    /// <summary>Whether the memory of the last compaction may not be freed yet.</summary>
    public bool IsSweeping => Volatile.Read(ref _sweptRevision) != store.CompactedRevision;

    /// <summary>Call it on each tick. Driver thread.</summary>
    public void Tick()
    {
        if (!HasRested)
        {
            Interlocked.Decrement(ref _restTicksLeft);
        }

        if (!store.IsCompacting)
        {
            Volatile.Write(ref _sweptRevision, store.CompactedRevision);
        }
    }

    /// <summary>Proposes a compaction, unless one is in flight.</summary>
    /// <param name="isNeeded">Called once the last compaction is applied, because that may have freed enough.</param>
    /// <returns>False if a compaction is needed and none is possible.</returns>
    public bool TryCompact(Func<bool> isNeeded)
    {
        lock (_gate)
        {
            if (_proposing.IsRunning || !isNeeded())
            {
                return true;
            }

            if (FindRevision(store.CurrentRevision) is not { } revision)
            {
                return !isNeeded(); // Another member's compaction may just have been applied.
            }

            Volatile.Write(ref _restTicksLeft, revision < Volatile.Read(ref _releasedRevision) ? 1 : RestTicks);
            _proposing.Start(() => ProposeAsync(revision, prefix: null));
            return true;
        }
    }

    /// <summary>Compacts half of the history up to a revision, for a full prefix. Returns false if nothing was compacted.</summary>
    public async Task<bool> CompactHalfAsync(long newest, string prefix)
    {
        var before = store.CompactedRevision;
        if (FindRevision(newest) is { } revision)
        {
            await _proposing.JoinAsync(() => ProposeAsync(revision, prefix));
        }

        return store.CompactedRevision > before;
    }

    /// <summary>Waives the minimum if an owner has deleted keys to free space. It walks the keys of the prefix.</summary>
    /// <remarks>While writes are refused, no new revisions come that would push the deletion out of the minimum.</remarks>
    /// <returns>Whether the minimum is waived.</returns>
    public Task<bool> ReleaseDeletedAsync(byte[] prefix) => threads.CallAsync(() =>
    {
        var revision = store.CurrentRevision;
        var (all, deleted) = Measure(prefix, revision);

        // The store's memory is taken by the number of keys.
        var isReleased = deleted.Keys > 0
            && (deleted.Bytes * DeletedShare >= all.Bytes || (prefix is [] && deleted.Keys * DeletedShare >= all.Keys));
        if (isReleased)
        {
            Volatile.Write(ref _releasedRevision, revision);
        }

        return isReleased;
    });

    /// <summary>Returns what compactions would free in a prefix if writes needed it. Callers take turns, since it walks the keys.</summary>
    /// <param name="prefix">The prefix.</param>
    /// <param name="quotaBytes">Its quota, if the minimum may be waived for its deleted keys.</param>
    public Task<long> MeasureReclaimableAsync(byte[] prefix, long? quotaBytes)
    {
        lock (_gate)
        {
            var measuring = MeasureAsync(after: _measuring);
            _measuring = measuring;
            return measuring;
        }

        async Task<long> MeasureAsync(Task after)
        {
            await Task.WhenAny(after);
            return await threads.CallAsync(() =>
            {
                var revision = store.CurrentRevision;
                if (quotaBytes is { } quota)
                {
                    // The writes that still fit may bring deleted keys back.
                    var (all, deleted) = Measure(prefix, revision);
                    if ((deleted.Bytes - Math.Max(quota - all.Bytes, 0)) * DeletedShare >= Math.Max(quota, all.Bytes))
                    {
                        return all.HistoryBytes;
                    }
                }

                var oldestKept = OldestKept(revision);
                return oldestKept > store.CompactedRevision ? Measure(prefix, oldestKept).All.HistoryBytes : 0;
            });
        }
    }

    private (KeyUsage All, KeyUsage Deleted) Measure(byte[] prefix, long revision)
    {
        var (all, deleted) = (default(KeyUsage), default(KeyUsage));
        store.MeasureKeys(prefix, revision, (_, usage) =>
        {
            var one = usage with { Keys = Math.Sign(usage.Bytes) };
            all = all.Add(one);
            if (usage.Keys == 0)
            {
                deleted = deleted.Add(one);
            }
        });
        return (all, deleted);
    }

    private long OldestKept(long newest) => Math.Max(newest - revisionsMin, Volatile.Read(ref _releasedRevision));

    private long? FindRevision(long newest)
    {
        var oldest = Math.Max(store.CompactedRevision, 1);
        var revision = Math.Min(newest - ((newest - oldest) / 2), OldestKept(newest));
        return revision <= oldest || store.Alarms.Has(AlarmKind.Corrupt) ? null : revision;
    }

    private async Task ProposeAsync(long revision, string? prefix)
    {
        var request = new ArrayBufferWriter<byte>();
        new ProtoWriter(request).Varint(RevisionField, (ulong)revision);
        var result = await proposals.ProposeRequestAsync(EntryKind.Compaction, request.WrittenMemory, int.MaxValue, CancellationToken.None);
        if (result is ProposalResult.V3Applied { Result: V3Result.Compacted })
        {
            var full = prefix is null ? "the v3 store" : $"prefix {prefix}";
            MemberLog.CompactedNearQuota(logger, revision, full);
        }
    }
}
