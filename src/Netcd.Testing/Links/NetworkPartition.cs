using System.Collections.Immutable;
using Netcd.Raft;

namespace Netcd.Testing.Links;

/// <summary>Tracks the simulated network partition. Thread-safe.</summary>
internal sealed class NetworkPartition
{
    private volatile ImmutableHashSet<MemberId> _isolated = [];

    /// <summary>Splits the cluster into these members and all others. Members reach only their own side.</summary>
    public void Isolate(IEnumerable<MemberId> members) => _isolated = [.. members];

    public void Heal() => _isolated = [];

    public bool AreSeparated(MemberId one, MemberId other) => _isolated.Contains(one) != _isolated.Contains(other);
}
