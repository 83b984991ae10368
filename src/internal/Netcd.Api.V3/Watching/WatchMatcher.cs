using System.Runtime.InteropServices;
using Netcd.Api.V3.Responses;
using Netcd.Mvcc.History;
using Netcd.Mvcc.Watching;

namespace Netcd.Api.V3.Watching;

/// <summary>Finds the events of a revision for each synced watch of a stream. Adjacent events are not copied.</summary>
internal sealed class WatchMatcher(IntervalTree<V3Watch> watches)
{
    private readonly List<RangeItems<V3Watch>> _ranges = [];

    /// <summary>Adds the watches that get events to an empty list.</summary>
    public void Match(IReadOnlyList<MvccChange> changes, List<(V3Watch Watch, EventSlice Events)> matches)
    {
        if (SharedChanges.Of(changes) is { IsOrderedDeletion: true })
        {
            MatchByRanges(changes, matches);
        }
        else
        {
            MatchByChanges(changes, matches);
        }
    }

    private static bool Wants(V3Watch watch, in MvccChange change) =>
        !watch.IsUnsynced && watch.NextRevision <= change.Record.Revision.Main && watch.Accepts(change.Record.IsTombstone);

    private static EventSlice Append(EventSlice events, IReadOnlyList<MvccChange> changes, int index)
    {
        if (events.Changes == changes && events.End == index)
        {
            return events with { End = index + 1 };
        }

        var own = events.Changes == changes ? [.. events.Enumerate()] : (List<MvccChange>)events.Changes;
        own.Add(changes[index]);
        return EventSlice.Of(own);
    }

    /// <summary>Costs a binary search for each watched range, however many keys were deleted.</summary>
    private void MatchByRanges(IReadOnlyList<MvccChange> changes, List<(V3Watch Watch, EventSlice Events)> matches)
    {
        watches.Find(changes[0].Record.Key, changes[^1].Record.Key, _ranges);
        foreach (var range in _ranges)
        {
            var events = EventSlice.Of(changes)
                .SkipWhile(range.Keys, static (change, keys) => change.Record.Key.SequenceCompareTo(keys.Key.Span) < 0)
                .TakeWhile(range.Keys, static (change, keys) => keys.EndsAfter(change.Record.Key));
            foreach (var watch in range)
            {
                if (events.Count > 0 && Wants(watch, changes[0]))
                {
                    matches.Add((watch, events));
                }
            }
        }

        _ranges.Clear();
    }

    private void MatchByChanges(IReadOnlyList<MvccChange> changes, List<(V3Watch Watch, EventSlice Events)> matches)
    {
        for (var i = 0; i < changes.Count; i++)
        {
            var change = changes[i];
            watches.Find(change.Record.Key, _ranges);
            foreach (var range in _ranges)
            {
                foreach (var watch in range)
                {
                    if (!Wants(watch, change))
                    {
                        continue;
                    }

                    if (watch.MatchNumber == 0)
                    {
                        matches.Add((watch, new EventSlice(changes, i, i + 1)));
                        watch.MatchNumber = matches.Count;
                    }
                    else
                    {
                        ref var events = ref CollectionsMarshal.AsSpan(matches)[watch.MatchNumber - 1].Events;
                        events = Append(events, changes, i);
                    }
                }
            }

            _ranges.Clear();
        }

        matches.ForEach(static match => match.Watch.MatchNumber = 0);
    }
}
