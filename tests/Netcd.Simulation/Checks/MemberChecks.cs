using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Server;
using Netcd.Simulation.Network;
using Netcd.Simulation.Running;
using Netcd.Store.V2;

namespace Netcd.Simulation.Checks;

/// <summary>
/// Checks a member after each driver iteration and at each message that it sends. Its behavior must be consistent with the other
/// members, and whatever it acknowledged must survive a crash.
/// </summary>
internal sealed class MemberChecks(Simulation simulation, V2ReferenceHistory history, GracePeriodChecks grace)
{
    private readonly RaftSafetyChecks _consensus = new();
    private readonly RequestChecks _requests = new();
    private readonly StoreChecks _stores = new();
    private readonly Dictionary<int, ObservedState> _seen = []; // By host.

    /// <summary>Called for each event the first time that any member applies it.</summary>
    public Action<V2EventRecord>? NewEvent { get; set; }

    public int LeaderCount => _consensus.LeaderCount;

    public void OnStart(Host host)
    {
        var seen = SeenOf(host);
        var node = host.Process!.Driver!.Node; // It has just been started.
        seen.Abstains = node.Abstains;
        if (!node.Abstains)
        {
            CheckPromises(host, node, seen);
        }
        else if (node.Term == 0)
        {
            seen.Term = seen.PromisedTerm; // A campaign of its own has ended with the process.
            _consensus.ForgetCampaigns(node.Id);
        }

        if (node.Role == RaftRole.Leader)
        {
            grace.OnTerm(node.Term, simulation.Timeline.Now);
        }

        seen.Restart(node.Compacted.Index);
        seen.CommitAtStart = node.CommitIndex;
        AfterIteration(host, host.Member!);
    }

    /// <summary>etcd's --force-new-cluster drops what follows the commit index, so a copy's must cover all that was applied.</summary>
    public void CheckCommitIndexOnDisk(Host host)
    {
        using var directory = DataDirectory.Open(host.CopyFiles(), host.Options.ForDirectory(instruments: null), NullLogger.Instance);
        var (commit, applied) = (directory.Startup.Read(static _ => false).State.Commit, SeenOf(host).Applied);
        if (applied > Math.Max(commit, SeenOf(host).CommitAtStart))
        {
            throw new SimulationFailedException(
                Rule.AcknowledgedWritesAreOnDisk, $"{host.Name} has applied entry {applied}, but its WAL has commit index {commit}");
        }
    }

    /// <summary>
    /// Creates the check for a forced new cluster started from a copy of a directory: it must have everything that the original had
    /// applied.
    /// </summary>
    public Action<Member> CreateCopyCheck(Host host)
    {
        var (name, last) = (host.Name, SeenOf(host).StoreIndex);
        return copy =>
        {
            var other = copy.V2Store.EventsAfter(0).Where(storeEvent => storeEvent.Index <= last)
                .Select(V2EventRecord.Of).FirstOrDefault(record => history.At(record.Index) is { } known && known != record);
            if (other is not null || copy.V2Store.CurrentIndex < last)
            {
                throw new SimulationFailedException(
                    Rule.AcknowledgedWritesAreOnDisk,
                    $"{name} had applied all up to index {last} when its directory was copied; a forced new cluster from the copy "
                        + (other is null ? $"is at {copy.V2Store.CurrentIndex}" : $"has {other} where {history.At(other.Index)} was"));
            }
        };
    }

    public void AfterIteration(Host host, Member member)
    {
        var node = host.Process!.Driver!.Node;
        var seen = SeenOf(host);
        simulation.Trace.Add(
            ((ulong)host.Number << 56) ^ (node.Term << 40) ^ (node.CommitIndex << 20) ^ node.AppliedIndex, simulation.Timeline.Now);
        if (seen.Abstains && node.Term > 0 && node.Term < seen.PromisedTerm)
        {
            throw new SimulationFailedException(
                Rule.PromisesOutliveCrashes, $"{host.Name} made a promise in term {seen.PromisedTerm}, and its repair is in {node.Term}");
        }

        if (seen.Abstains && !node.Abstains)
        {
            seen.Abstains = false;
            CheckPromises(host, node, seen);
        }

        if (node.Role == RaftRole.Leader)
        {
            CheckLeader(member, node, seen);
            if (member.Cluster.Members.Count == 1)
            {
                simulation.ClusterClockStep = member.Clock.GetUtcNow() - host.Clock.UnsteppedNow;
            }
        }

        if (node.Leader != seen.Leader)
        {
            seen.Leader = node.Leader;
            if (node.Leader == member.Id)
            {
                simulation.Bug.OnElected(host.Clock);
            }
        }

        CheckCommitted(host, node, seen);
        CheckStore(host, member);
    }

    private static void CheckPromises(Host host, RaftNode node, ObservedState seen)
    {
        if (!node.Last.IsAtLeastAsUpToDateAs(seen.Acknowledged))
        {
            throw new SimulationFailedException(
                Rule.PromisesOutliveCrashes,
                $"{host.Name} acknowledged entry {seen.Acknowledged}, and after a restart its log ends at {node.Last}");
        }

        if (node.Term < seen.Term)
        {
            throw new SimulationFailedException(
                Rule.PromisesOutliveCrashes, $"{host.Name} spoke in term {seen.Term}, and after a restart it is in {node.Term}");
        }
    }

    /// <summary>Checks a member's store, before any reader sees it.</summary>
    private void CheckStore(Host host, Member member)
    {
        var node = host.Process!.Driver!.Node;
        var seen = SeenOf(host);
        ReadNewEvents(host, member.V2Store, node, seen);
        if (seen.Applied != node.AppliedIndex)
        {
            seen.Applied = node.AppliedIndex;
            CompareStore(host, member);
        }
    }

    /// <summary>Compares a member's store with the other members' stores at the same applied index.</summary>
    public void CompareStore(Host host, Member member) => _stores.OnApplied(
        host.Name, host.Process!.Driver!.Node.AppliedIndex, member.V2Store.CurrentIndex, member.V2Store.Peek(KeyPath.Root)!.Value);

    /// <summary>Records the term, vote or acknowledgement in a message before it enters the network.</summary>
    public void OnSend(SimulatedTransport from, Message message)
    {
        var seen = SeenOf(simulation.Hosts[from.Host]);
        if (message.Type is not (MessageType.PreVote or MessageType.PreVoteResponse or MessageType.Propose or MessageType.ReadIndex
            or MessageType.HeartbeatResponse or MessageType.TransferLeader)) // These promise nothing.
        {
            seen.Term = Math.Max(seen.Term, message.Term);
        }

        if (message is { Type: MessageType.VoteResponse, Reject: false } or { Type: MessageType.AppendResponse, Previous.Index: > 0 })
        {
            seen.PromisedTerm = Math.Max(seen.PromisedTerm, message.Term);
        }

        switch (message)
        {
            case { Type: MessageType.Vote }:
                _consensus.OnVote(message.From, message.Term, message.From);
                break;
            case { Type: MessageType.VoteResponse, Reject: false }:
                _consensus.OnVote(message.From, message.Term, message.To);
                if (seen.Abstains && from.Process.Driver is { } driver)
                {
                    CheckPromises(simulation.Hosts[from.Host], driver.Node, seen);
                }

                break;
            case { Type: MessageType.AppendResponse, Reject: false }:
                var acknowledged = AcknowledgedBy(from, message);
                seen.Acknowledged = acknowledged.IsAtLeastAsUpToDateAs(seen.Acknowledged) ? acknowledged : seen.Acknowledged;
                break;
            case { Type: MessageType.Propose }:
                foreach (var entry in message.Entries)
                {
                    _requests.OnProposal(entry, message.Term);
                }

                break;
            case { Type: MessageType.Append }:
                foreach (var entry in message.Entries)
                {
                    _consensus.OnEntry(entry);
                    _requests.OnEntry(entry);
                }

                break;
        }
    }

    /// <summary>Returns the last entry that a follower acknowledges.</summary>
    private EntryId AcknowledgedBy(SimulatedTransport follower, Message response)
    {
        var index = response.Previous.Index;
        var leader = simulation.Hosts.FirstOrDefault(host => host.Member?.Id == response.To)?.Process!.Driver!.Node;
        var node = IfContains(follower.Process.Driver?.Node, index) ?? IfContains(leader, index);
        return node is null ? EntryId.Zero : new EntryId(node.TermAt(index), index);
    }

    private static RaftNode? IfContains(RaftNode? node, ulong index) =>
        node is not null && index > node.Compacted.Index && index <= node.Last.Index ? node : null;

    private void CheckLeader(Member member, RaftNode node, ObservedState seen)
    {
        var log = new RaftSafetyChecks.LogView(node.Compacted.Index, node.Last.Index, node.TermAt);
        if (_consensus.OnLeader(member.Id, node.Term, log))
        {
            grace.OnTerm(node.Term, simulation.Timeline.Now);
        }

        for (var index = Math.Max(seen.Proposed, node.Compacted.Index) + 1; index <= node.Last.Index; index++)
        {
            if (node.TermAt(index) == node.Term)
            {
                grace.OnProposed(new EntryId(node.Term, index), simulation.Timeline.Now);
            }
        }

        seen.Proposed = node.Last.Index;
    }

    private void CheckCommitted(Host host, RaftNode node, ObservedState seen)
    {
        var first = Math.Max(seen.Committed + 1, node.Compacted.Index);
        for (var index = Math.Max(first, 1); index <= node.CommitIndex && index <= node.Last.Index; index++)
        {
            var id = new EntryId(node.TermAt(index), index);
            _consensus.OnCommitted(host.Name, node.Term, id);
            _requests.OnCommitted(id);
        }

        seen.Committed = Math.Max(seen.Committed, node.CommitIndex);
    }

    /// <summary>Reads new events from the store's own history, which also contains refreshes.</summary>
    private void ReadNewEvents(Host host, V2StoreReader store, RaftNode node, ObservedState seen)
    {
        if (store.CurrentIndex == seen.StoreIndex)
        {
            return;
        }

        foreach (var storeEvent in store.EventsAfter(seen.StoreIndex))
        {
            var record = V2EventRecord.Of(storeEvent);
            if (!history.Add(record, host.Name))
            {
                continue;
            }

            NewEvent?.Invoke(record);
            if (record.Action == Netcd.Store.V2.Events.StoreAction.Expire)
            {
                grace.OnExpired(record, AppliedSince(seen.Applied, node));
            }
        }

        seen.StoreIndex = store.CurrentIndex;
    }

    /// <summary>Returns the entries that a member applied in this iteration, or none if they are already compacted.</summary>
    private static List<EntryId> AppliedSince(ulong applied, RaftNode node)
    {
        List<EntryId> entries = [];
        for (var index = applied + 1; applied >= node.Compacted.Index && index <= node.AppliedIndex; index++)
        {
            entries.Add(new EntryId(node.TermAt(index), index));
        }

        return entries;
    }

    private ObservedState SeenOf(Host host)
    {
        if (!_seen.TryGetValue(host.Number, out var seen))
        {
            _seen.Add(host.Number, seen = new ObservedState());
        }

        return seen;
    }

    /// <summary>The state observed so far for one member.</summary>
    private sealed class ObservedState
    {
        public EntryId Acknowledged { get; set; }

        public ulong Term { get; set; }

        /// <summary>The last term in which it has voted for another member, or followed one.</summary>
        public ulong PromisedTerm { get; set; }

        /// <summary>Whether it has lost its log. Its promises must hold again when it stops abstaining.</summary>
        public bool Abstains { get; set; }

        public ulong Committed { get; set; }

        /// <summary>The last log index scanned for the member's own proposals.</summary>
        public ulong Proposed { get; set; }

        public ulong Applied { get; set; }

        /// <summary>After a power cut it may come from <c>db</c>, and exceed that of the WAL.</summary>
        public ulong CommitAtStart { get; set; }

        public ulong StoreIndex { get; set; }

        public MemberId Leader { get; set; }

        /// <summary>Resets the state to what the member recovers from disk.</summary>
        public void Restart(ulong compacted) => (Committed, Proposed, Applied, StoreIndex) = (compacted, 0, 0, 0);
    }
}
