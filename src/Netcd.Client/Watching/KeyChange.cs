using Netcd.Client.Keys;

namespace Netcd.Client.Watching;

/// <summary>An item that a watch yields: a <see cref="KeyChanged"/> or a <see cref="KeyResync"/>.</summary>
/// <param name="Index">The index to resume from: a watch that starts after it continues with the next change.</param>
public abstract record KeyChange(ulong Index);

/// <summary>An event on the watched key or below it.</summary>
/// <param name="Index">The index of the event.</param>
/// <param name="Answer">The member's response.</param>
public sealed record KeyChanged(ulong Index, KeyAnswer Answer) : KeyChange(Index)
{
    /// <summary>The event.</summary>
    public KeyEvent Event => Answer.Event;
}

/// <summary>The current state of the watched key. Anything not in it has been deleted, whether or not a deletion was reported.</summary>
/// <param name="Index">The store index of this state.</param>
/// <param name="Node">The key with everything watched below it; null if it does not exist.</param>
/// <param name="Loss">The error that says which events were missed; null at the start of a watch.</param>
public sealed record KeyResync(ulong Index, KeyNode? Node, NetcdException? Loss) : KeyChange(Index)
{
    /// <summary>Whether events were missed.</summary>
    public bool IsHistoryLost => Loss is not null;
}
