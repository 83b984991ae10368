using System.Text;
using Netcd.Mvcc;
using Netcd.Mvcc.Usage;
using Netcd.Server.Admission;
using Netcd.Server.Scheduling;
using Netcd.Store.V2;

namespace Netcd.Server.Quotas;

/// <summary>Whether a write fits into a prefix.</summary>
internal enum QuotaVerdict
{
    Fits,

    /// <summary>It may fit once the prefix is counted, or the writes in flight have ended.</summary>
    Wait,
    OverBytes,
    OverKeys,
}

/// <summary>One prefix of the limits file: its usage in both stores, and this member's writes in flight. Thread-safe.</summary>
internal sealed class PrefixAccount(
    PrefixRule rule, MvccStore v3, V2StoreReader v2, TimeProvider time, IMemberThreads threads)
{
    private const long NotFull = long.MaxValue;
    private const long Unknown = -1;

    /// <summary>Small updates in flight do not see each other, so together they may take only one part in this many of the quota.</summary>
    private const int SmallUpdatesShare = 16;

    /// <summary>Kubernetes' interval of compactions.</summary>
    private const int ReleaseIntervalSeconds = 300;

    private readonly Budget _keys = new(time, threads);
    private volatile PrefixRule _rule = rule;
    private long _fullAt = NotFull;
    private long _inheritedBytes = Unknown; // What the prefix had when it got a quota that it already exceeded; else 0.
    private long _nextReleaseAt = long.MinValue;
    private long _excesses;
    private long _nextLogAt = long.MinValue;

    public PrefixRule Rule => _rule;

    public PrefixCounter Counter { get; } = new(Encoding.UTF8.GetBytes(rule.Prefix));

    /// <summary>The v2 directory of that name; null if no path is written so.</summary>
    public KeyPath? V2Directory { get; } = rule.Prefix is "" or "/" || $"{KeyPath.Parse(rule.Prefix)}" == rule.Prefix.TrimEnd('/')
        ? KeySpaces.Client.Append(Encoding.UTF8.GetBytes(rule.Prefix))
        : null;

    /// <summary>The bytes in flight, and all writes that wait.</summary>
    public Budget Budget { get; } = new(time, threads);

    /// <summary>Frees space under <c>--compact-near-quota</c>.</summary>
    public required BackgroundJob Compacting { get; init; }

    /// <summary>The revision at which this member found the prefix full. A future one while it has free space.</summary>
    public long FullAt => Volatile.Read(ref _fullAt);

    /// <summary>The writes beyond the quota, whether refused or only logged.</summary>
    public long Excesses => Volatile.Read(ref _excesses);

    /// <summary>Whether its deleted keys may take the newest history. That is everybody's, so they may not do so often.</summary>
    public bool MayRelease => time.GetTimestamp() >= Volatile.Read(ref _nextReleaseAt);

    public void OnReleased() =>
        Volatile.Write(ref _nextReleaseAt, time.GetTimestamp() + (ReleaseIntervalSeconds * time.TimestampFrequency));

    public PrefixAccount Update(PrefixRule changed, bool hasOtherMode)
    {
        var hasOtherQuota = hasOtherMode || changed.Bytes != _rule.Bytes;
        _rule = changed;
        if (hasOtherQuota)
        {
            Volatile.Write(ref _inheritedBytes, Unknown);
            Volatile.Write(ref _fullAt, NotFull);
        }

        return this;
    }

    /// <summary>Returns null until the prefix is counted.</summary>
    public KeyUsage? ReadUsage()
    {
        var usage = v3.Prefixes.Read(Counter);
        return V2Directory is { } path && v2.Peek(path) is { } node
            ? usage?.Add(new(node.KeyCount, node.KeyBytes, HistoryBytes: 0))
            : usage;
    }

    /// <summary>Reserves a charge, and says whether it fits with space for so many more keys. If not, the caller releases it.</summary>
    public QuotaVerdict Reserve(Reservation room, PrefixCharge charge, int spareKeys) =>
        Judge(charge, room.Hold(Budget, charge.Bytes), room.Hold(_keys, charge.Keys) + spareKeys);

    /// <summary>Counts a write beyond the quota. Returns whether to log it.</summary>
    public bool CountExcess()
    {
        Interlocked.Increment(ref _excesses);
        var now = time.GetTimestamp();
        var due = Volatile.Read(ref _nextLogAt);
        var next = now + (long)(ClientLimits.LogInterval.TotalSeconds * time.TimestampFrequency);
        return now >= due && Interlocked.CompareExchange(ref _nextLogAt, next, due) == due;
    }

    /// <summary>Call it after each count, which follows each compaction and each change of the rule.</summary>
    public void OnCounted()
    {
        if (ReadUsage()?.Bytes is not { } bytes)
        {
            return;
        }

        if (bytes > _rule.Bytes)
        {
            Interlocked.CompareExchange(ref _inheritedBytes, bytes, Unknown);
        }
        else
        {
            Volatile.Write(ref _inheritedBytes, 0);
            Volatile.Write(ref _fullAt, NotFull);
        }
    }

    private QuotaVerdict Judge(PrefixCharge charge, long reservedBytes, long reservedKeys)
    {
        var limits = _rule;
        if (ReadUsage() is not { } used)
        {
            return QuotaVerdict.Wait;
        }

        if (charge.Keys > 0 && used.Keys + charge.Keys > limits.Keys)
        {
            return QuotaVerdict.OverKeys;
        }

        var verdict = charge.Bytes > 0 && limits.Bytes is { } quota
            ? JudgeBytes(charge, used.Bytes, reservedBytes, quota)
            : QuotaVerdict.Fits;
        return verdict == QuotaVerdict.Fits && charge.Keys > 0 && used.Keys + reservedKeys > limits.Keys ? QuotaVerdict.Wait : verdict;
    }

    private QuotaVerdict JudgeBytes(PrefixCharge charge, long used, long reserved, long quota)
    {
        if (used + charge.Bytes <= quota)
        {
            if (FullAt != NotFull)
            {
                Volatile.Write(ref _fullAt, NotFull);
            }

            return used + reserved <= quota ? QuotaVerdict.Fits : QuotaVerdict.Wait;
        }

        Interlocked.CompareExchange(ref _fullAt, v3.CurrentRevision, NotFull);
        var inherited = Volatile.Read(ref _inheritedBytes);
        var allowance = Allowance.InPrefix(charge.Steps, quota, inherited == Unknown ? used : inherited);
        return !allowance.Covers(used + 1) ? QuotaVerdict.OverBytes // Only its first byte must fit, since a quota may be tiny.
            : reserved == charge.Bytes || reserved <= quota / SmallUpdatesShare ? QuotaVerdict.Fits
            : QuotaVerdict.Wait;
    }
}
