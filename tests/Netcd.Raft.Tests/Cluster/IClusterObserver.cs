using Netcd.Raft.Log;

namespace Netcd.Raft.Tests.Cluster;

/// <summary>Inspects a member after each operation and throws if an invariant is violated.</summary>
internal interface IClusterObserver
{
    /// <summary>Called after each call to the member's node: a message, tick, proposal or advance.</summary>
    void Called(RaftMember member);

    /// <summary>Called after entries are written to the member's disk.</summary>
    void Saved(RaftMember member, IReadOnlyList<Entry> entries);

    /// <summary>Called after the member applies an entry or a snapshot.</summary>
    void Applied(RaftMember member);

    /// <summary>Called after the member starts from its disk.</summary>
    void Started(RaftMember member);
}
