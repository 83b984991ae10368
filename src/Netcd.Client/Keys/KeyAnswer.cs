using Netcd.Client.Connections;

namespace Netcd.Client.Keys;

/// <summary>The response to a keys request.</summary>
public sealed record KeyAnswer
{
    /// <summary>The action and the affected key.</summary>
    public required KeyEvent Event { get; init; }

    /// <summary>The key: <see cref="KeyEvent.Node"/> of <see cref="Event"/>.</summary>
    public KeyNode Node => Event.Node;

    /// <summary>The store index at the time of the response. A watch that starts after this index misses no event.</summary>
    public ulong StoreIndex { get; init; }

    /// <summary>The Raft commit index known to the member.</summary>
    public ulong RaftIndex { get; init; }

    /// <summary>The current Raft term.</summary>
    public ulong RaftTerm { get; init; }

    /// <summary>The raw JSON body of the response.</summary>
    public ReadOnlyMemory<byte> Json { get; init; }

    internal static KeyAnswer Of(ClusterResponse response) => new()
    {
        Event = KeyEventReader.Read(response.Body),
        StoreIndex = response.StoreIndex,
        RaftIndex = response.RaftIndex,
        RaftTerm = response.RaftTerm,
        Json = response.Body,
    };
}
