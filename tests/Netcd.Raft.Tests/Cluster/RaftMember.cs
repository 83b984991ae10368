using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Messages;
using Netcd.Raft.ReadIndex;
using Netcd.Raft.Roles;
using Netcd.Raft.Wire;

namespace Netcd.Raft.Tests.Cluster;

/// <summary>One member with a simulated driver: a Raft node, a disk and a state machine, run in the driver's order.</summary>
internal sealed class RaftMember(
    MemberId id, RaftClusterOptions options, MemberDisk disk, Action<Envelope> send, IClusterObserver observer)
{
    private readonly Dictionary<EntryId, MemberSnapshot> _received = [];
    private readonly Queue<Action<RaftNode>> _pendingCalls = [];
    private RaftNode? _node;
    private Ready? _held;
    private int _startCount;

    public MemberId Id => id;

    public MemberDisk Disk => disk;

    public bool IsUp => _node is not null;

    public RaftNode Node => _node ?? throw new InvalidOperationException($"member {id} is down");

    /// <summary>Whether the member is up and considers itself the leader.</summary>
    public bool IsLeader => IsUp && Node.Role == RaftRole.Leader;

    /// <summary>The applied state. Kept only in memory, as in a real member.</summary>
    public DigestState State { get; private set; }

    /// <summary>The entries applied since the test began, including those replayed after a restart.</summary>
    public List<Entry> AppliedEntries { get; } = [];

    public List<ReadState> Reads { get; } = [];

    /// <summary>Every Ready since the test began, for tests that inspect them.</summary>
    public List<Ready> Readies { get; } = [];

    /// <summary>Whether this member has applied a configuration change that removes it.</summary>
    public bool IsRemoved { get; private set; }

    /// <summary>Whether this member rejects configuration changes at apply time, as a server may.</summary>
    public bool RefusesConfChanges { get; set; }

    /// <summary>While true, a save does not complete, and everything that depends on it waits.</summary>
    public bool IsDiskHeld { get; private set; }

    /// <summary>Whether the driver is waiting for the disk and accepts no input.</summary>
    public bool IsBlocked => _held is not null;

    public void Start()
    {
        Assert.False(IsUp);
        State = disk.Snapshot.State;
        _node = new RaftNode(options.ConfigOf(id, _startCount++), disk.Load());
        observer.Started(this);
        HandleAllReady();
    }

    /// <summary>Stops immediately. Unsynced data and any held save are lost.</summary>
    public void Crash()
    {
        _node = null;
        _held = null;
        IsDiskHeld = false;
        _pendingCalls.Clear();
        _received.Clear();
        disk.LosePower();
    }

    /// <summary>Calls the node, then handles all resulting Readys.</summary>
    public void Do(Action<RaftNode> call)
    {
        Assert.False(IsBlocked);
        Call(call);
        HandleAllReady();
    }

    /// <summary>Runs a call that must not be lost: now, or queued until the driver stops waiting for the disk.</summary>
    public void DoOrEnqueue(Action<RaftNode> call)
    {
        _pendingCalls.Enqueue(call);
        while (!IsBlocked && _pendingCalls.TryDequeue(out var next))
        {
            Do(next);
        }
    }

    public void Receive(Envelope envelope)
    {
        if (envelope.Snapshot is { } snapshot)
        {
            _received[snapshot.Id] = snapshot;
        }

        Do(node => node.Step(envelope.Message));
    }

    public void HoldDisk() => IsDiskHeld = true;

    public void ReleaseDisk()
    {
        IsDiskHeld = false;
        if (_held is { } ready)
        {
            _held = null;
            AfterSync(ready);
            HandleAllReady();
            while (!IsBlocked && _pendingCalls.TryDequeue(out var call))
            {
                Do(call);
            }
        }
    }

    /// <summary>Takes a snapshot of the applied state. The node retains the last <paramref name="keptCount"/> entries.</summary>
    public void TakeSnapshot(ulong keptCount)
    {
        var index = State.Index;
        if (index <= disk.Snapshot.Id.Index)
        {
            return;
        }

        disk.TakeSnapshot(NewSnapshot(), Node.HardState);
        Call(node => node.CompactTo(index - Math.Min(index, keptCount)));
    }

    private void Call(Action<RaftNode> call)
    {
        call(Node);
        observer.Called(this);
    }

    private void HandleAllReady()
    {
        while (IsUp && !IsBlocked && Node.HasReady)
        {
            var ready = Node.TakeReady();
            Readies.Add(ready);
            SendAll(ready.SendBeforeSync);
            if (IsDiskHeld && MemberDisk.NeedsSync(ready))
            {
                _held = ready;
                return;
            }

            AfterSync(ready);
        }
    }

    private void AfterSync(Ready ready)
    {
        var received = ready.Snapshot is { } metadata ? _received[metadata.Id] : null;
        disk.Save(ready, received);
        observer.Saved(this, ready.Entries);
        SendAll(ready.SendAfterSync);
        if (received is not null)
        {
            State = received.State;
            _received.Clear();
            observer.Applied(this);
        }

        foreach (var entry in ready.Committed)
        {
            Apply(entry);
        }

        Reads.AddRange(ready.ReadStates);
        Call(node => node.Advance(ready));
    }

    private void Apply(Entry entry)
    {
        State = State.After(entry);
        AppliedEntries.Add(entry);
        observer.Applied(this);
        if (entry.Type == EntryType.ConfChange)
        {
            var change = RefusesConfChanges ? null : ConfChangeCodec.Decode(entry.Data.Span);
            Call(node => node.ApplyConfChange(change));
            IsRemoved |= change?.Type == ConfChangeType.RemoveMember && change.Member == id;
        }
    }

    private void SendAll(IReadOnlyList<Message> messages)
    {
        foreach (var message in messages)
        {
            Assert.NotEqual(id, message.To);
            // These two types may be forwarded.
            Assert.True(message.From == id || message.Type is MessageType.TransferLeader or MessageType.ReadIndex);
            send(message.Type == MessageType.Snapshot ? WithSnapshot(message) : new Envelope(id, message, snapshot: null));
        }
    }

    /// <summary>
    /// Attaches the snapshot, as etcd does: the latest one on disk in the 2.3 dialect, and a fresh one of the applied state in the 3.4
    /// dialect. The former may predate the recipient's addition, and a 3.4 member would ignore it.
    /// </summary>
    private Envelope WithSnapshot(Message message)
    {
        var snapshot = options.Dialect == Dialect.Etcd23 ? disk.Snapshot : NewSnapshot();
        return new Envelope(id, message with { Snapshot = snapshot.Metadata }, snapshot);
    }

    private MemberSnapshot NewSnapshot() =>
        new(new EntryId(Node.TermAt(State.Index), State.Index), Node.Configuration, State);
}
