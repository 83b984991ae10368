using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Commands;
using Netcd.Raft;
using Netcd.Server.Counters;
using Netcd.Server.Logging;
using Netcd.Server.Memory;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.V3.Compaction;
using Netcd.Wire;

namespace Netcd.Server.V3.Quota;

/// <summary>Keeps the v3 store within its quota and within memory, and raises the NOSPACE alarm. Thread-safe.</summary>
public sealed class StorageQuota
{
    /// <summary>etcd's default.</summary>
    public const long DefaultBytes = 2048 * MemoryBudget.MiB;

    /// <summary>The share of the quota, or of the store's memory, from which the store is nearly full.</summary>
    private const double NearlyFull = 0.9;

    private readonly MemberId _self;
    private readonly MvccReader _store;
    private readonly MvccCounters _counts;
    private readonly Proposer _proposals;
    private readonly MemoryBudget _memory;
    private readonly QuotaCompaction? _compaction;
    private readonly ILogger _logger;
    private readonly long _configuredBytes;
    private readonly Lock _gate = new();
    private Task _raising = Task.CompletedTask;
    private long _reservedBytes;
    private long _writesSeen;

    internal StorageQuota(MemberId self, MemberOptions options, MvccStore store, MvccCounters counts, Proposer proposals, ILogger logger)
    {
        (_self, _store, _counts, _proposals, _logger) = (self, store, counts, proposals, logger);
        (_configuredBytes, _memory) = (options.QuotaBytes, options.Memory);
        _compaction = options.CompactsNearQuota ? new QuotaCompaction(store, proposals, logger) : null;
    }

    /// <summary>The quota in effect; negative if there is none.</summary>
    public long Bytes { get; private set; }

    /// <summary>Whether any member has raised NOSPACE, as far as this one has applied the log.</summary>
    public bool IsAlarmActive => _store.Alarms.Has(AlarmKind.NoSpace);

    /// <summary>Whether the store holds more memory than its share.</summary>
    internal bool IsMemoryShort => _store.ReadSize().MemoryBytes >= _memory.StoreBytesMax;

    private long Writes => _counts.Puts + _counts.GrantedLeases;

    /// <summary>Whether a write fits, apart from others in flight.</summary>
    public bool Fits(long bytes) => FitsQuota(bytes, share: 1) && FitsMemory(bytes, share: 1);

    /// <summary>Starts to make room for a write, if this member compacts near the quota.</summary>
    /// <returns>Whether the write may fit soon. The caller waits and asks again.</returns>
    public bool TryMakeRoom(long bytes) =>
        (Bytes < 0 || MvccSize.EmptyBytes + bytes < Bytes) // Keep the history if even an empty store would refuse the write.
        && TryCompact(bytes, share: 1);

    /// <summary>Reserves space if the write fits together with all others in flight.</summary>
    public SpaceReservation? TryReserve(long bytes)
    {
        if (Fits(Interlocked.Add(ref _reservedBytes, bytes)))
        {
            return new SpaceReservation(this, bytes);
        }

        Release(bytes);
        return null;
    }

    /// <summary>Proposes the alarm. Concurrent callers share one proposal.</summary>
    /// <param name="bytes">The size of the write that does not fit, for the log.</param>
    public Task RaiseAlarmAsync(long bytes)
    {
        lock (_gate)
        {
            return _raising.IsCompleted ? _raising = ProposeAlarmAsync(bytes) : _raising;
        }
    }

    internal void Release(long bytes) => Interlocked.Add(ref _reservedBytes, -bytes);

    /// <summary>Chooses the quota, once the log has been replayed.</summary>
    internal void Start(bool logsLoweredDefault)
    {
        _writesSeen = Writes;
        var size = _store.ReadSize();
        Bytes = _configuredBytes != 0 ? Math.Max(_configuredBytes, -1)
            : size.Bytes <= _memory.QuotaBytesMax ? Math.Min(_memory.QuotaBytesMax, DefaultBytes)
            : Math.Min(IsAlarmActive ? size.Bytes : size.Bytes / 4 * 5, DefaultBytes);
        if (logsLoweredDefault && _configuredBytes == 0 && Bytes < DefaultBytes)
        {
            var need = _memory.DescribeNeed(DefaultBytes);
            MemberLog.QuotaLowered(_logger, Bytes / MemoryBudget.MiB, need);
        }

        if (size.Bytes > _memory.QuotaBytesMax || size.MemoryBytes >= _memory.StoreBytesMax)
        {
            MemberLog.DataExceedsMemory(_logger, MemoryBudget.ToMiB(size.Bytes), DescribeNeed(size));
        }
        else if (Bytes > _memory.QuotaBytesMax)
        {
            MemberLog.QuotaExceedsMemory(_logger, MemoryBudget.ToMiB(Bytes), _memory.DescribeNeed(Bytes));
        }
    }

    /// <summary>Reacts to writes that fill the store, including those that other members admitted. Driver thread.</summary>
    internal void Tick()
    {
        var hasGrown = _writesSeen != Writes;
        _writesSeen = Writes;
        _compaction?.Tick();
        if (hasGrown && !IsAlarmActive && !TryCompact(bytes: 0, NearlyFull) && IsMemoryShort)
        {
            _ = RaiseAlarmAsync(bytes: 0);
        }
    }

    private bool FitsQuota(long bytes, double share) => Bytes < 0 || _store.ReadSize().Bytes + bytes < Bytes * share;

    private bool FitsMemory(long bytes, double share) => _store.ReadSize().MemoryBytes + bytes < _memory.StoreBytesMax * share;

    /// <summary>A compaction frees quota at once, but memory only after its sweep.</summary>
    private bool TryCompact(long bytes, double share) => _compaction is { } compaction
        && compaction.TryCompact(isNeeded: () => !FitsQuota(bytes, share) || !(compaction.IsSweeping || FitsMemory(bytes, share)));

    private string DescribeNeed(MvccSize size) => _memory.DescribeNeed(Math.Max(size.Bytes, size.MemoryBytes / 2));

    private async Task ProposeAlarmAsync(long bytes)
    {
        var size = _store.ReadSize();
        if (Bytes > 0 && size.Bytes + bytes >= Bytes)
        {
            MemberLog.QuotaReached(_logger, size.Bytes, bytes, Bytes);
        }
        else
        {
            MemberLog.MemoryShareReached(_logger, MemoryBudget.ToMiB(size.MemoryBytes), MemoryBudget.ToMiB(_memory.LimitBytes));
        }

        var request = V3CommandCodec.EncodeActivation(new Alarm(_self.Value, AlarmKind.NoSpace));
        await _proposals.ProposeRequestAsync(EntryKind.Alarm, request, int.MaxValue, CancellationToken.None);
    }
}
