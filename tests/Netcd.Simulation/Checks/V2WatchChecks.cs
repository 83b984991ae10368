using Netcd.Store.V2;
using Netcd.Store.V2.Events;

namespace Netcd.Simulation.Checks;

/// <summary>Checks that a v2 watcher receives every event below its key, exactly once and in order.</summary>
/// <param name="history">The reference history.</param>
/// <param name="name">The watcher's name.</param>
/// <param name="prefix">The watched key.</param>
internal sealed class V2WatchChecks(V2ReferenceHistory history, string name, KeyPath prefix)
{
    /// <summary>The index from which the next event is expected.</summary>
    public ulong Since { get; private set; } = 1;

    public long Count { get; private set; }

    /// <summary>
    /// Handles a watch that a member at this index rejected because the event history was cleared. The watcher restarts from that
    /// index.
    /// </summary>
    public void OnHistoryCleared(ulong index)
    {
        if (Missed(index) is { } missed && missed.Index + EventHistory.DefaultCapacity > index)
        {
            throw new SimulationFailedException(Rule.WatchedInOrder, $"{name} was refused {missed} at {index}, which is not long ago");
        }

        Since = Math.Max(Since, index + 1);
    }

    public void OnEvent(StoreEvent received)
    {
        Count++;
        if (received.Index < Since)
        {
            throw new SimulationFailedException(Rule.WatchedInOrder, $"{name} was told of index {received.Index} after {Since - 1}");
        }

        if (Missed(received.Index - 1) is { } missed)
        {
            throw new SimulationFailedException(Rule.WatchedInOrder, $"{name} was not told of {missed}");
        }

        if (history.At(received.Index) != V2EventRecord.Of(received))
        {
            throw new SimulationFailedException(
                Rule.WatchedInOrder, $"{name} was told of {V2EventRecord.Of(received)}, but what happened is {history.At(received.Index)}");
        }

        Since = received.Index + 1;
    }

    /// <summary>Returns the first event up to an index that the watcher has not received, or null if there is none.</summary>
    public V2EventRecord? Missed(ulong upTo)
    {
        for (var index = Since; index <= upTo; index++)
        {
            if (history.At(index) is { Refresh: false } record && record.Key.IsWithin(prefix))
            {
                return record;
            }
        }

        return null;
    }
}
