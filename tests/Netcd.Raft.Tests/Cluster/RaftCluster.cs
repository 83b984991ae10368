using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Messages;

namespace Netcd.Raft.Tests.Cluster;

/// <summary>
/// A deterministic in-memory cluster. Members tick only on request, and messages stay in the network until delivered. An observer
/// checks every step of every member.
/// </summary>
internal sealed class RaftCluster
{
    private const int MaxDeliveries = 1_000_000; // A cluster that never becomes quiescent indicates a bug.

    private readonly SortedDictionary<MemberId, RaftMember> _members = [];
    private readonly MemberSnapshot _initialSnapshot;
    private readonly IClusterObserver _observer;

    /// <summary>Prepares voters 1..<paramref name="count"/> with empty logs and term 0. Does not start them.</summary>
    private RaftCluster(int count, RaftClusterOptions options, IClusterObserver observer)
    {
        Options = options;
        _observer = observer;
        InitialVoters = [.. Enumerable.Range(1, count).Select(id => new MemberId((ulong)id))];
        var configuration = options.HasBootstrapEntries
            ? Configuration.Empty
            : Configuration.Empty with { Voters = [.. InitialVoters] };
        _initialSnapshot = new MemberSnapshot(EntryId.Zero, configuration, new DigestState());
    }

    public RaftClusterOptions Options { get; }

    public RaftNetwork Network { get; } = new();

    public IReadOnlyList<MemberId> InitialVoters { get; }

    public IEnumerable<RaftMember> Members => _members.Values;

    public IEnumerable<RaftMember> Running => _members.Values.Where(member => member.IsUp);

    public RaftMember this[MemberId id] => _members[id];

    public RaftMember this[ulong id] => _members[new MemberId(id)];

    /// <summary>Starts voters 1..<paramref name="count"/> with safety checks.</summary>
    public static RaftCluster Of(int count, RaftClusterOptions options) => Of(count, options, new SafetyChecks());

    public static RaftCluster Of(int count, RaftClusterOptions options, IClusterObserver observer)
    {
        var cluster = new RaftCluster(count, options, observer);
        var entries = options.HasBootstrapEntries ? LogBuilder.BootstrapEntries(cluster.InitialVoters) : [];
        var state = new HardState(Term: entries.Count > 0 ? 1UL : 0, MemberId.None, Commit: (ulong)entries.Count);
        foreach (var id in cluster.InitialVoters)
        {
            cluster.Start(id, state, entries);
        }

        return cluster;
    }

    /// <summary>Like <see cref="Of(int, RaftClusterOptions)"/>, with <paramref name="leader"/> elected and no messages in flight.</summary>
    public static RaftCluster WithLeader(int count, ulong leader, RaftClusterOptions options)
    {
        var cluster = Of(count, options);
        cluster.Elect(leader);
        return cluster;
    }

    /// <summary>Starts a fresh member from the given log. Replaces any earlier member with this ID, and its disk.</summary>
    public RaftMember Start(MemberId id, HardState state, IReadOnlyList<Entry> entries)
    {
        var disk = new MemberDisk(_initialSnapshot, state, entries);
        var member = new RaftMember(id, Options, disk, Network.Send, _observer);
        _members[id] = member;
        member.Start();
        return member;
    }

    /// <summary>Starts a fresh member whose log has these terms. Its current term is that of the last entry.</summary>
    public RaftMember StartWithLog(ulong id, params ulong[] terms)
    {
        var state = new HardState(terms.LastOrDefault(), MemberId.None, Commit: 0);
        return Start(new MemberId(id), state, LogBuilder.OfTerms(terms));
    }

    /// <summary>Starts a joining member with an empty disk.</summary>
    public RaftMember Join(ulong id) => Start(new MemberId(id), new HardState(), []);

    /// <summary>Makes the member campaign, delivers all messages, and asserts that it is the leader.</summary>
    public void Elect(ulong id)
    {
        Campaign(id);
        Settle();
        Assert.True(this[id].IsLeader, $"{id} was to lead");
    }

    public void Campaign(ulong id) => this[id].Do(node => node.Campaign());

    public bool Propose(ulong id, string command)
    {
        var isAccepted = false;
        this[id].Do(node => isAccepted = node.Propose(System.Text.Encoding.UTF8.GetBytes(command)));
        return isAccepted;
    }

    public bool ProposeConfChange(ulong id, ConfChangeType type, ulong member)
    {
        var isAccepted = false;
        this[id].Do(node => isAccepted = node.ProposeConfChange(LogBuilder.ChangeOf(type, new MemberId(member))));
        return isAccepted;
    }

    public void Tick(ulong id, int count)
    {
        for (var tick = 0; tick < count; tick++)
        {
            this[id].Do(node => node.Tick());
        }
    }

    /// <summary>Ticks every running member in ID order and delivers the resulting messages, <paramref name="count"/> times.</summary>
    public void TickAll(int count)
    {
        for (var tick = 0; tick < count; tick++)
        {
            foreach (var member in Running.ToList())
            {
                member.Do(node => node.Tick());
            }

            Settle();
        }
    }

    /// <summary>Delivers messages until none remain.</summary>
    public void Settle()
    {
        for (var count = 0; Network.InFlight is [var envelope, ..]; count++)
        {
            Assert.InRange(count, 0, MaxDeliveries);
            Deliver(envelope);
        }
    }

    /// <summary>Removes the message from the network and delivers it. Returns false if it was lost.</summary>
    public bool Deliver(Envelope envelope)
    {
        Network.Remove(envelope);
        return TryDeliver(envelope);
    }

    /// <summary>Delivers a duplicate: the message stays in the network and will arrive again.</summary>
    public bool DeliverCopy(Envelope envelope) => TryDeliver(envelope);

    /// <summary>Drops a message. The sender of a snapshot is notified, as on a broken connection.</summary>
    public void Drop(Envelope envelope)
    {
        Network.Remove(envelope);
        ReportSnapshot(envelope, isReceived: false);
    }

    public void Drop(Func<Message, bool> predicate)
    {
        foreach (var envelope in Network.InFlight.Where(envelope => predicate(envelope.Message)).ToList())
        {
            Drop(envelope);
        }
    }

    private bool TryDeliver(Envelope envelope)
    {
        var arrives = _members.TryGetValue(envelope.To, out var to) && to.IsUp && !Network.IsCut(envelope);
        if (arrives)
        {
            this[envelope.To].Receive(envelope);
        }

        ReportSnapshot(envelope, arrives);
        return arrives;
    }

    private void ReportSnapshot(Envelope envelope, bool isReceived)
    {
        if (envelope.Snapshot is not null && this[envelope.From] is { IsUp: true } sender)
        {
            sender.Do(node => node.ReportSnapshot(envelope.To, isReceived));
        }
    }
}
