using Netcd.Store.V2.Events;

namespace Netcd.Store.V2.Watching;

/// <summary>A link in the chain of events that the watchers of a path share. A watcher's queue is just its place in the chain.</summary>
/// <remarks>The last link is empty, so a chain that nobody reads keeps no event.</remarks>
internal sealed class EventLink
{
    /// <summary>Set before any watcher gets the link.</summary>
    public StoreEvent Event { get; private set; } = null!;

    public EventLink Next { get; private set; } = null!; // Set with the event.

    /// <summary>Fills the last link of a chain and returns it. The new last link takes its place.</summary>
    public static EventLink Append(ref EventLink? last, StoreEvent added)
    {
        var link = last ?? new EventLink();
        link.Event = added;
        link.Next = last = new EventLink();
        return link;
    }
}
