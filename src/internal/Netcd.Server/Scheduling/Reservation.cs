namespace Netcd.Server.Scheduling;

/// <summary>What one request holds of any number of budgets. Not thread-safe.</summary>
/// <remarks>Hold first, and then read what is in use. A write is counted there before it is released, so none is missed.</remarks>
public sealed class Reservation : IDisposable
{
    private Budget? _budget;
    private long _amount;
    private Reservation? _next;

    /// <summary>Replaces what it holds of a budget. Returns what all requests hold of that now.</summary>
    public long Hold(Budget budget, long amount)
    {
        _budget ??= budget;
        if (_budget != budget)
        {
            _next ??= new Reservation();
            return _next.Hold(budget, amount);
        }

        var total = budget.Add(amount - _amount);
        _amount = amount;
        return total;
    }

    /// <summary>Gives its part of a budget back unless that fits. Returns whether it does.</summary>
    public bool KeepIf(Budget budget, bool fits)
    {
        if (!fits)
        {
            Hold(budget, amount: 0);
        }

        return fits;
    }

    /// <summary>Releases everything. It may be used again.</summary>
    public void Dispose()
    {
        _budget?.Add(-_amount);
        _amount = 0;
        _next?.Dispose();
    }
}
