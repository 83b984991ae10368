namespace Netcd.Mvcc.Values;

/// <summary>Counts the holds that were taken in one period. Thread-safe.</summary>
public sealed class ValueHolders
{
    private int _count;

    internal ValueHolders()
    {
    }

    public bool AreGone => Volatile.Read(ref _count) == 0;

    internal ValueHold Add()
    {
        Interlocked.Increment(ref _count);
        return new ValueHold(this);
    }

    internal void Release() => Interlocked.Decrement(ref _count);
}
