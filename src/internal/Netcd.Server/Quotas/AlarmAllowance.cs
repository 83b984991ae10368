using Netcd.Mvcc;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Server.Proposals;
using Netcd.Wire;

namespace Netcd.Server.Quotas;

/// <summary>Lets an <see cref="OverQuotaWrite"/> pass a NOSPACE alarm that ends by itself (decision 78). Thread-safe.</summary>
/// <remarks>
/// <para>
/// Kubernetes must put a key before it compacts, so a full store would stay full. But no member applies a put under the alarm, and that
/// cannot change: an etcd may apply the same log. So this class proposes the write between a deactivation and a new activation.
/// </para>
/// <para>
/// The invariant: a write's <see cref="Allowance"/> is measured from the size at which this member first saw the alarm. Lifting the
/// alarm for a write does not move that start, or the store could grow without end.
/// </para>
/// <para>
/// For example, the store reaches its quota, and entry 50 raises the alarm. Kubernetes puts <c>compact_rev_key</c>, which
/// <see cref="Fits"/>. <see cref="PassAsync"/> proposes 51 (deactivate), 52 (the put) and 53 (activate). Kubernetes compacts in 54, and
/// <see cref="AutoDisarm"/> ends the alarm in 55. Ten ticks later, <see cref="Tick"/> forgets the start.
/// </para>
/// </remarks>
public sealed class AlarmAllowance
{
    /// <summary>An alarm that is absent for so long has ended, and is not just lifted for a write.</summary>
    private const int EndTicks = 10;

    private readonly MvccReader _store;
    private readonly Proposer _proposals;
    private readonly Lock _gate = new();
    private volatile FullStore? _full;
    private volatile int _ticksWithoutAlarm = EndTicks;

    internal AlarmAllowance(MvccReader store, Proposer proposals) => (_store, _proposals) = (store, proposals);

    /// <summary>Whether an alarm that is absent now may only be lifted for a write.</summary>
    internal bool WasAlarmJustActive => _ticksWithoutAlarm < EndTicks;

    /// <summary>Set once all members have free space. A write then leaves the alarm lifted, or it would undo a disarm in flight.</summary>
    internal bool IsAlarmEnding { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether a write is of a kind that passes the active alarms.</summary>
    public bool IsOpenFor(MvccRequest request) => ObserveAlarms() is { } full && CountSteps(request, full, parent: null) > 0;

    /// <summary>Proposes a write between the deactivations and activations, without waiting in between.</summary>
    /// <param name="propose">Must post the write at once. If it lands elsewhere in the log, it is rejected and changes nothing.</param>
    public async ValueTask<ProposalResult> PassAsync(Func<ValueTask<ProposalResult>> propose)
    {
        ArgumentNullException.ThrowIfNull(propose);
        List<Task> entries = [];
        Task<ProposalResult> write;
        lock (_gate)
        {
            var alarms = _store.Alarms.ListShortages();
            entries.AddRange(alarms.Select(raised => ProposeAsync(V3CommandCodec.EncodeDeactivation(raised.Alarm))));
            write = propose().AsTask();
            if (!IsAlarmEnding)
            {
                entries.AddRange(alarms.Select(raised => ProposeAsync(V3CommandCodec.EncodeActivation(raised.Alarm, raised.Shortage))));
            }
        }

        await Task.WhenAll(entries);
        return await write;
    }

    /// <summary>Whether a write is within its allowance, together with all bytes in flight.</summary>
    internal bool Fits(MvccRequest request, long reservedBytes)
    {
        if (ObserveAlarms() is not { } full)
        {
            return false;
        }

        var steps = CountSteps(request, full, parent: null);
        var size = _store.ReadSize();
        return Allowance.InStore(steps, full.QuotaBytes, full.Size.Bytes).Covers(size.Bytes + reservedBytes)
            && Allowance.InStore(steps, full.MemoryMax, full.Size.MemoryBytes).Covers(size.MemoryBytes + reservedBytes);
    }

    /// <summary>Driver thread.</summary>
    /// <param name="isWithinLimits">If not, an operator who disarms again and again must not move the allowance.</param>
    internal void Tick(Func<bool> isWithinLimits)
    {
        if (_store.Alarms.Has(AlarmKind.NoSpace))
        {
            _ticksWithoutAlarm = ObserveAlarms() is null ? EndTicks : 0;
        }
        else if (WasAlarmJustActive)
        {
            _ticksWithoutAlarm++;
        }
        else if (_full is not null && isWithinLimits())
        {
            _full = null;
        }
    }

    /// <summary>Returns where the allowance begins. Null under an alarm of an operator or an etcd, which nothing passes.</summary>
    private FullStore? ObserveAlarms()
    {
        if (_store.Alarms.HasLastingNoSpace)
        {
            return null;
        }

        if (_full is null && _store.Alarms.ListShortages() is [_, ..] alarms)
        {
            var size = _store.ReadSize();
            var quota = alarms.Min(static raised => raised.Shortage.QuotaBytes < 0 ? long.MaxValue : raised.Shortage.QuotaBytes);
            var memory = alarms.Min(static raised => raised.Shortage.MemoryBytesMax);
            _full = new FullStore(_store.CurrentRevision, size, quota, memory);
        }

        return _full;
    }

    private int CountSteps(MvccRequest request, FullStore full, TxnRequest? parent) => request switch
    {
        // As in etcd, a plain put shows whether the store is full.
        PutRequest put => OverQuotaWrite.Find(put, parent, _store, full.Revision) is { } kind
            && (kind.IsKnownKey || OverQuotaWrite.IsGuarded(put, parent))
            ? kind.Steps
            : 0,

        // etcds differ in whether a nested put passes the alarm.
        TxnRequest when parent is not null => 0,
        TxnRequest txn => txn.Operations.Select(operation => CountSteps(operation, full, txn)).DefaultIfEmpty().Min(),
        _ => Allowance.StepsMax,
    };

    private Task<ProposalResult> ProposeAsync(ReadOnlyMemory<byte> request) =>
        _proposals.ProposeRequestAsync(EntryKind.Alarm, request, int.MaxValue, CancellationToken.None).AsTask();

    /// <summary>The revision and the size at which the alarm was first seen, and its limits.</summary>
    private sealed record FullStore(long Revision, MvccSize Size, long QuotaBytes, long MemoryMax);
}
