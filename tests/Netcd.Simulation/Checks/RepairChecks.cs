using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server;
using Netcd.Simulation.Network;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Checks;

/// <summary>Checks each step of a repair. A later repair would hide its mistake, by replacing the state or the log once more.</summary>
internal sealed class RepairChecks(Func<Host, int> countHarms)
{
    private readonly Dictionary<ulong, (long Revision, string By)> _revisions = []; // By applied index.
    private readonly Dictionary<int, ObservedState> _seen = []; // By host.

    /// <summary>Until a member has replayed its log, its v3 keys may be ahead of the applied index.</summary>
    public void OnStart(Host host) => _seen[host.Number] = new ObservedState(ReplayedAt: host.Process!.Driver!.Node.CommitIndex);

    public void OnSend(SimulatedTransport from, Message message)
    {
        if (message is { Type: MessageType.AppendResponse, Reject: false } && _seen.TryGetValue(from.Host, out var seen)
            && (message.Term, message.Previous.Index).CompareTo(seen.Acknowledged) > 0)
        {
            seen.Acknowledged = (message.Term, message.Previous.Index);
        }
    }

    public void AfterIteration(Host host, Member member)
    {
        var node = host.Process!.Driver!.Node; // The member is running.
        var seen = _seen[host.Number];
        CheckLog(host, node, seen);
        if (!node.IsRestoring && node.AppliedIndex >= seen.ReplayedAt)
        {
            // A member that stops amid a batch is ahead of its applied index. So a revision counts once the member has gone on.
            if (seen.Last is var (applied, revision) && applied < node.AppliedIndex)
            {
                CheckRevision(host, applied, revision);
            }

            seen.Last = (node.AppliedIndex, member.V3.Store.CurrentRevision);
        }

        if (member.Damage.Count != seen.FoundCount)
        {
            seen.FoundCount = member.Damage.Count;
            CheckFindings(host, member, seen);
        }
    }

    /// <summary>Only a later leader may take back entries.</summary>
    private static void CheckLog(Host host, RaftNode node, ObservedState seen)
    {
        if (node.Term == seen.Acknowledged.Term && node.Last.Index < seen.Acknowledged.Index)
        {
            throw new SimulationFailedException(
                Rule.RepairsKeepTheLog, $"{host.Name} acknowledged entry {seen.Acknowledged.Index}, and its log now ends at {node.Last}");
        }
    }

    /// <summary>This reads no value, so it also works while some are damaged.</summary>
    private void CheckRevision(Host host, ulong applied, long revision)
    {
        if (!_revisions.TryAdd(applied, (revision, host.Name)) && _revisions[applied] is var known && known.Revision != revision)
        {
            throw new SimulationFailedException(
                Rule.EqualStores, $"after entry {applied} {known.By} is at revision {known.Revision}, and {host.Name} at {revision}");
        }
    }

    /// <summary>A member lists a place anew only after it has taken it for repaired.</summary>
    private void CheckFindings(Host host, Member member, ObservedState seen)
    {
        var harms = countHarms(host);
        foreach (var place in member.Damage.List().Where(static place => place.Part == DamagedPart.Backend))
        {
            var key = (place.Offset, place.Revisions?.First.Main, harms);
            if (!seen.Findings.TryAdd(key, place) && !ReferenceEquals(seen.Findings[key], place))
            {
                throw new SimulationFailedException(Rule.RepairsMend, $"{host.Name} has repaired, and finds again: {place.Describe()}");
            }
        }
    }

    /// <summary>What was observed of one process.</summary>
    private sealed record ObservedState(ulong ReplayedAt)
    {
        public (ulong Term, ulong Index) Acknowledged { get; set; }

        public (ulong Applied, long Revision)? Last { get; set; }

        public long FoundCount { get; set; }

        public Dictionary<(long? Offset, long? Revision, int Harms), Damage> Findings { get; } = [];
    }
}
