namespace Netcd.Mvcc.Values;

/// <summary>Counts the pins that were taken in one period. Thread-safe.</summary>
public sealed class ValuePins
{
    private int _count;
    private int _firmCount;
    private volatile bool _areAwaited;

    internal ValuePins()
    {
    }

    public bool AreGone => Count == 0;

    public bool IsAnyFirm => Volatile.Read(ref _firmCount) > 0;

    internal int Count => Volatile.Read(ref _count);

    internal bool AreAwaited => _areAwaited;

    internal ValuePin Add()
    {
        Interlocked.Increment(ref _count);
        return new ValuePin(this, isFirm: false);
    }

    internal void AddFirm(int count) => Interlocked.Add(ref _firmCount, count);

    internal void EndPeriod() => _areAwaited = true;

    internal void Release() => Interlocked.Decrement(ref _count);
}
