using Netcd.Api.V3.Messages;

namespace Netcd.Simulation.Checks.V3;

/// <summary>Checks that a v3 watch receives every change of its keys, in order, with each revision in one response.</summary>
/// <param name="history">The reference history.</param>
/// <param name="name">The watcher's name.</param>
/// <param name="prefix">The watched prefix.</param>
internal sealed class V3WatchChecks(V3ReferenceHistory history, string name, string prefix)
{
    /// <summary>The revision from which the next change is expected.</summary>
    public long Next { get; private set; } = 1;

    public long Count { get; private set; }

    /// <summary>
    /// Handles a watch that was canceled because its next revision is compacted. The client restarts from the current revision.
    /// </summary>
    public void OnCompacted(long compacted, long current)
    {
        if (compacted <= Next)
        {
            throw new SimulationFailedException(
                Rule.WatchedInOrder, $"{name} was refused revision {Next}, and only what was before {compacted} is compacted");
        }

        Next = Math.Max(Next, current + 1);
    }

    public void OnResponse(WatchResponse response)
    {
        for (var i = 0; i < response.Events.Count;)
        {
            var revision = response.Events[i].Kv.ModRevision;
            var events = response.Events.Skip(i).TakeWhile(watchEvent => watchEvent.Kv.ModRevision == revision).ToArray();
            OnRevision(revision, events);
            i += events.Length;
        }

        if (response.Events.Count == 0 && !response.Created) // A progress notification: no events up to this revision.
        {
            RequireNoneMissed(response.Header.Revision);
        }
    }

    /// <summary>Returns the first change up to a revision that the watch has not received, or null if there is none.</summary>
    public V3KeyState? Missed(long upTo)
    {
        for (var revision = Next; revision <= upTo; revision++)
        {
            if (ExpectedAt(revision).FirstOrDefault() is { } missed)
            {
                return missed;
            }
        }

        return null;
    }

    private void OnRevision(long revision, Event[] events)
    {
        Count += events.Length;
        if (revision < Next)
        {
            throw new SimulationFailedException(
                Rule.WatchedInOrder,
                $"{name} was told of {V3ReferenceHistory.Text(events.Select(V3KeyState.Of))} after revision {Next - 1}");
        }

        RequireNoneMissed(revision - 1);
        var (received, expected) = (events.Select(V3KeyState.Of).ToArray(), ExpectedAt(revision).ToArray());
        if (!received.SequenceEqual(expected))
        {
            throw new SimulationFailedException(
                received.Except(expected).Any() ? Rule.WatchedInOrder : Rule.WholeRevisions,
                $"{name} was told of {V3ReferenceHistory.Text(received)}, but what happened in "
                    + $"revision {revision} is {V3ReferenceHistory.Text(expected)}");
        }

        if (Array.Find(events, one => one.PrevKv is { } previous && V3KeyState.Of(previous) != Before(one)) is { } wrong)
        {
            throw new SimulationFailedException(
                Rule.WatchedInOrder,
                $"{name} was told of {V3KeyState.Of(wrong.PrevKv)} before {V3KeyState.Of(wrong)}, where {Before(wrong)} was");
        }

        Next = revision + 1;
    }

    private V3KeyState? Before(Event watchEvent) => history.Find(watchEvent.Kv.Key.ToStringUtf8(), watchEvent.Kv.ModRevision - 1);

    private void RequireNoneMissed(long upTo)
    {
        if (Missed(upTo) is { } missed)
        {
            throw new SimulationFailedException(Rule.WatchedInOrder, $"{name} was not told of {missed}");
        }
    }

    private IEnumerable<V3KeyState> ExpectedAt(long revision) =>
        history.At(revision).Where(change => change.Key.StartsWith(prefix, StringComparison.Ordinal));
}
