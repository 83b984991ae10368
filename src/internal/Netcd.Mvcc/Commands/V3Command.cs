using System.Collections.Immutable;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Requests;
using Netcd.Wire;

namespace Netcd.Mvcc.Commands;

/// <summary>A v3 command in a Raft log entry.</summary>
public closed record V3Command
{
    /// <summary>Lets the proposing member find the request's waiter.</summary>
    public ulong RequestId { get; init; }

    /// <summary>Whose permissions count when the command is applied.</summary>
    public V3Identity Caller { get; init; }

    /// <summary>The rules that its proposer chose. A netcd names them for transactions, revocations and grants of permissions.</summary>
    public ApplyRules Rules { get; init; }

    /// <summary>A range, put, delete or transaction.</summary>
    public sealed record Keys(MvccRequest Request) : V3Command;

    /// <summary>Compacts the history before a revision.</summary>
    public sealed record Compaction(long Revision) : V3Command;

    /// <summary>Grants a lease. Its ID was chosen before the proposal.</summary>
    public sealed record Grant(long Lease, long TtlSeconds) : V3Command;

    public sealed record Revocation(long Lease) : V3Command;

    /// <summary>Records the remaining TTLs of leases.</summary>
    public sealed record Checkpoint(ImmutableArray<(long Lease, long RemainingTtlSeconds)> Leases) : V3Command;

    /// <summary>Lists, activates or deactivates alarms.</summary>
    public sealed record AlarmCommand(AlarmAction Action, Alarm Alarm) : V3Command
    {
        /// <summary>Null unless a netcd raises an alarm that ends by itself.</summary>
        public SpaceShortage? Shortage { get; init; }
    }

    /// <summary>Changes users or roles, or switches authentication.</summary>
    public sealed record AuthChange(V3AuthChange Change) : V3Command;

    /// <summary>Issues or renews a simple token. It is null for a login at an etcd.</summary>
    public sealed record Login(TokenRecord? Token) : V3Command
    {
        /// <summary>The index of the entry, which is part of the token.</summary>
        public ulong Index { get; init; }

        /// <summary>The user and the token's letters of a login at an etcd.</summary>
        public (string User, string TokenPrefix)? AtEtcd { get; init; }

        /// <summary>Leaves out the token.</summary>
        public override string ToString() => $"Login {Index}";
    }

    /// <summary>A request of a known kind whose body cannot be decoded. It is never proposed, and is a no-op in an older log.</summary>
    public sealed record Malformed(EntryKind Field, string Reason) : V3Command;
}

/// <summary>The action of an alarm request.</summary>
public enum AlarmAction
{
    Get,
    Activate,
    Deactivate,
}
