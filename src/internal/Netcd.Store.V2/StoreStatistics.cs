using System.Collections.Immutable;

namespace Netcd.Store.V2;

/// <summary>The v2 store's counters at one point in time. They are local to each member.</summary>
/// <param name="Counts">The values, in the order of <see cref="StoreCounter"/>.</param>
/// <param name="Watchers">The number of registered watchers.</param>
public sealed record StoreStatistics(ImmutableArray<ulong> Counts, int Watchers)
{
    public ulong this[StoreCounter counter] => Counts[(int)counter];
}

/// <summary>The store's counters, in output order.</summary>
public enum StoreCounter
{
    GetsSuccess,
    GetsFail,
    SetsSuccess,
    SetsFail,
    DeleteSuccess,
    DeleteFail,
    UpdateSuccess,
    UpdateFail,
    CreateSuccess,
    CreateFail,
    CompareAndSwapSuccess,
    CompareAndSwapFail,
    CompareAndDeleteSuccess,
    CompareAndDeleteFail,
    ExpireCount,
}
