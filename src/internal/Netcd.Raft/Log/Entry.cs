namespace Netcd.Raft.Log;

/// <summary>One entry of the replicated log. Immutable: <see cref="Data"/> is never modified after creation.</summary>
public sealed record Entry
{
    public required EntryType Type { get; init; }

    public required EntryId Id { get; init; }

    /// <summary>The command, opaque to Raft. Empty for the no-op entry that a leader appends at the start of its term.</summary>
    public ReadOnlyMemory<byte> Data { get; init; }

    public ulong Term => Id.Term;

    public ulong Index => Id.Index;
}
