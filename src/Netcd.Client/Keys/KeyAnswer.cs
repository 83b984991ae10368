using Netcd.Client.Connections;

namespace Netcd.Client.Keys;

/// <summary>What a member answered to a request about keys.</summary>
public sealed record KeyAnswer
{
    /// <summary>What was done, and to what.</summary>
    public required KeyEvent Event { get; init; }

    /// <summary>The key: <see cref="KeyEvent.Node"/> of <see cref="Event"/>.</summary>
    public KeyNode Node => Event.Node;

    /// <summary>The index of the store when it answered. A watch that begins after it misses nothing.</summary>
    public ulong StoreIndex { get; init; }

    /// <summary>How far the log of the cluster is committed, as far as the member knows.</summary>
    public ulong RaftIndex { get; init; }

    /// <summary>The term of the leader.</summary>
    public ulong RaftTerm { get; init; }

    /// <summary>The answer as it came: JSON.</summary>
    public ReadOnlyMemory<byte> Json { get; init; }

    internal static KeyAnswer Of(Answer answer) => new()
    {
        Event = KeyEventReader.Read(answer.Body),
        StoreIndex = answer.StoreIndex,
        RaftIndex = answer.RaftIndex,
        RaftTerm = answer.RaftTerm,
        Json = answer.Body,
    };
}
