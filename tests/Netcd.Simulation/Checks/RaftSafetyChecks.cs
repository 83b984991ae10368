using Netcd.Raft;
using Netcd.Raft.Log;

namespace Netcd.Simulation.Checks;

/// <summary>
/// Checks Raft's safety properties: all members agree on the leader of a term, each member's vote in it, the content of each entry, and
/// what is committed.
/// </summary>
internal sealed class RaftSafetyChecks
{
    private readonly Dictionary<ulong, MemberId> _leaders = []; // By term.
    private readonly Dictionary<(MemberId Voter, ulong Term), MemberId> _votes = [];
    private readonly Dictionary<EntryId, int> _entries = []; // Content hashes.
    private readonly Dictionary<ulong, Committed> _committed = []; // By index.
    private ulong _lastCommitted;

    public int LeaderCount => _leaders.Count;

    /// <summary>Records a leader. Returns true if it was not known yet.</summary>
    /// <param name="leader">The leader's ID.</param>
    /// <param name="term">Its term.</param>
    /// <param name="log">Its log.</param>
    public bool OnLeader(MemberId leader, ulong term, LogView log)
    {
        if (_leaders.TryGetValue(term, out var known))
        {
            return known == leader
                ? false
                : throw new SimulationFailedException(Rule.OneLeaderInATerm, $"{leader} and {known} both lead in term {term}");
        }

        _leaders.Add(term, leader);
        for (var index = Math.Max(log.Compacted, 1); index <= _lastCommitted; index++)
        {
            // A leader elected late, in a stale term, need not have entries committed in later terms.
            if (_committed.TryGetValue(index, out var committed) && committed.InTerm <= term
                && (index > log.Last || log.TermAt(index) != committed.Id.Term))
            {
                throw new SimulationFailedException(
                    Rule.CommittedEntriesStay,
                    $"{leader} leads in term {term} without entry {committed.Id}, which {committed.By} has committed");
            }
        }

        return true;
    }

    public void OnVote(MemberId voter, ulong term, MemberId candidate)
    {
        if (!_votes.TryAdd((voter, term), candidate) && _votes[(voter, term)] != candidate)
        {
            throw new SimulationFailedException(
                Rule.OneVoteInATerm, $"{voter} votes for {candidate} in term {term}, and has for {_votes[(voter, term)]}");
        }
    }

    /// <summary>Forgets a member's votes for itself in the elections that it has not won.</summary>
    public void ForgetCampaigns(MemberId member)
    {
        foreach (var (key, candidate) in _votes.ToList())
        {
            if (key.Voter == member && candidate == member && _leaders.GetValueOrDefault(key.Term) != member)
            {
                _votes.Remove(key);
            }
        }
    }

    public void OnEntry(Entry entry)
    {
        var hash = default(HashCode);
        hash.AddBytes(entry.Data.Span);
        hash.Add(entry.Type);
        var content = hash.ToHashCode();
        if (!_entries.TryAdd(entry.Id, content) && _entries[entry.Id] != content)
        {
            throw new SimulationFailedException(Rule.OneEntryAtAPlace, $"there are two entries {entry.Id}");
        }
    }

    /// <summary>Records that a member considers an entry committed.</summary>
    /// <param name="by">The member's name.</param>
    /// <param name="term">The member's current term.</param>
    /// <param name="id">The entry.</param>
    public void OnCommitted(string by, ulong term, EntryId id)
    {
        if (!_committed.TryAdd(id.Index, new Committed(id, term, by)) && _committed[id.Index] is var known && known.Id != id)
        {
            throw new SimulationFailedException(
                Rule.CommittedEntriesStay, $"{by} committed entry {id}, and {known.By} has committed {known.Id}");
        }

        _lastCommitted = Math.Max(_lastCommitted, id.Index);
    }

    /// <summary>The part of a member's log that the checks compare.</summary>
    /// <param name="Compacted">The last index covered by a snapshot.</param>
    /// <param name="Last">The last index.</param>
    /// <param name="TermAt">Returns the term of an entry from <paramref name="Compacted"/> to <paramref name="Last"/>.</param>
    public readonly record struct LogView(ulong Compacted, ulong Last, Func<ulong, ulong> TermAt);

    private sealed record Committed(EntryId Id, ulong InTerm, string By);
}
