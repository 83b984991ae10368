using Netcd.Raft.Log;

namespace Netcd.Simulation.Checks;

/// <summary>
/// Checks that a new leader expires nothing for one election timeout. This lets clients refresh the keys that they could not refresh
/// while there was no leader.
/// </summary>
/// <param name="electionTimeout">The length of the grace period.</param>
internal sealed class GracePeriodChecks(TimeSpan electionTimeout)
{
    /// <summary>Allows 2%: the leader's clock may run 1% fast while it slews toward the system clock, which may drift too.</summary>
    private readonly TimeSpan _grace = electionTimeout - (electionTimeout / 50);
    private readonly Dictionary<ulong, TimeSpan> _terms = []; // Start times, by term.
    private readonly Dictionary<EntryId, TimeSpan> _proposed = [];

    /// <summary>A term may begin twice: a sole voter leads before it has synced its term, and a power cut can lose all of that.</summary>
    public void OnTerm(ulong term, TimeSpan now)
    {
        _terms[term] = now;
        _proposed.Keys.Where(entry => entry.Term == term).ToList().ForEach(entry => _proposed.Remove(entry));
    }

    /// <summary>Records that a leader has appended an entry in its own term.</summary>
    public void OnProposed(EntryId entry, TimeSpan now) => _proposed.TryAdd(entry, now);

    /// <summary>Checks the expiry of a key, which one of the given entries caused.</summary>
    public void OnExpired(V2EventRecord expired, IReadOnlyCollection<EntryId> candidates)
    {
        if (candidates.Count > 0 && candidates.All(IsInGrace))
        {
            throw new SimulationFailedException(
                Rule.GraceOfNewLeaders,
                $"{expired.Key} expired through {string.Join(" or ", candidates.Select(Describe))}");
        }
    }

    private bool IsInGrace(EntryId entry) => SinceTermStart(entry) is { } since && since < _grace;

    private TimeSpan? SinceTermStart(EntryId entry) =>
        _terms.TryGetValue(entry.Term, out var began) && _proposed.TryGetValue(entry, out var at) ? at - began : null;

    private string Describe(EntryId entry) =>
        $"entry {entry}, proposed {SinceTermStart(entry)?.TotalMilliseconds} ms after its leader had become one";
}
