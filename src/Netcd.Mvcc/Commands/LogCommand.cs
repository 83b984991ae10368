using System.Collections.Immutable;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Requests;
using Netcd.Wire;

namespace Netcd.Mvcc.Commands;

/// <summary>What an entry of the log says to the store.</summary>
public abstract record LogCommand
{
    private LogCommand()
    {
    }

    /// <summary>By which the member that proposed it finds its waiter.</summary>
    public ulong RequestId { get; init; }

    /// <summary>A range, a put, a deletion or a transaction.</summary>
    public sealed record Keys(KeyRequest Request) : LogCommand;

    /// <summary>Gives up what is older than a revision.</summary>
    public sealed record Compaction(long Revision) : LogCommand;

    /// <summary>Begins a lease, whose ID was chosen before the proposal.</summary>
    public sealed record Grant(long Lease, long TtlSeconds) : LogCommand;

    public sealed record Revocation(long Lease) : LogCommand;

    /// <summary>Notes how much was left of leases.</summary>
    public sealed record Checkpoint(ImmutableArray<(long Lease, long RemainingTtlSeconds)> Leases) : LogCommand;

    /// <summary>Looks up alarms, raises one or ends one.</summary>
    public sealed record OfAlarm(AlarmAction Action, Alarm Alarm) : LogCommand;

    /// <summary>A request of a known kind whose body cannot be decoded. It is never proposed, and is a no-op in an older log.</summary>
    public sealed record Malformed(EntryKind Field, string Reason) : LogCommand;
}

/// <summary>What to do about an alarm.</summary>
public enum AlarmAction
{
    Get,
    Raise,
    End,
}
