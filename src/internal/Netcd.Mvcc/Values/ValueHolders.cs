namespace Netcd.Mvcc.Values;

/// <summary>Counts the holds that were taken in one period. Thread-safe.</summary>
public sealed class ValueHolders
{
    private int _count;
    private int _firmCount;
    private volatile bool _areAwaited;

    internal ValueHolders()
    {
    }

    public bool AreGone => Volatile.Read(ref _count) == 0;

    public bool IsAnyFirm => Volatile.Read(ref _firmCount) > 0;

    internal bool AreAwaited => _areAwaited;

    internal ValueHold Add()
    {
        Interlocked.Increment(ref _count);
        return new ValueHold(this, isFirm: false);
    }

    internal void AddFirm(int count) => Interlocked.Add(ref _firmCount, count);

    internal void EndPeriod() => _areAwaited = true;

    internal void Release() => Interlocked.Decrement(ref _count);
}
