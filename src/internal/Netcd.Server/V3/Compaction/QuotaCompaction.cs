using System.Buffers;
using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Mvcc.Alarms;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Wire;

namespace Netcd.Server.V3.Compaction;

/// <summary>Makes room in a full v3 store by compacting the older half of its history, one compaction at a time. Thread-safe.</summary>
/// <remarks>The newer half, and at least <c>revisionsMin</c>, stay for watches that lag and for reads in pages.</remarks>
internal sealed class QuotaCompaction(MvccStore store, long revisionsMin, Proposer proposals, TimeProvider time, ILogger logger)
{
    private const int RevisionField = 1;
    private const int RestTicks = 10;

    private readonly Lock _gate = new();
    private readonly BackgroundJob _proposing = new("compaction near the quota", JobFailure.IsLogged, time, logger);
    private long _sweptRevision;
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

            var (oldest, current) = (Math.Max(store.CompactedRevision, 1), store.CurrentRevision);
            var revision = current - Math.Max((current - oldest) / 2, revisionsMin);
            if (revision <= oldest || store.Alarms.Has(AlarmKind.Corrupt))
            {
                return !isNeeded(); // Another member's compaction may just have been applied.
            }

            Volatile.Write(ref _restTicksLeft, RestTicks);
            _proposing.Start(() => ProposeAsync(revision));
            return true;
        }
    }

    private async Task ProposeAsync(long revision)
    {
        var request = new ArrayBufferWriter<byte>();
        new ProtoWriter(request).Varint(RevisionField, (ulong)revision);
        var result = await proposals.ProposeRequestAsync(EntryKind.Compaction, request.WrittenMemory, int.MaxValue, CancellationToken.None);
        if (result is ProposalResult.V3Applied { Result: V3Result.Compacted })
        {
            MemberLog.CompactedNearQuota(logger, revision);
        }
    }
}
