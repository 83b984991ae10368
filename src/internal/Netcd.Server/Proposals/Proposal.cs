namespace Netcd.Server.Proposals;

/// <summary>A log entry proposed by a client of this member.</summary>
/// <param name="RequestId">Identifies its waiter.</param>
/// <param name="Data">The entry's data.</param>
internal readonly record struct Proposal(ulong RequestId, ReadOnlyMemory<byte> Data);
