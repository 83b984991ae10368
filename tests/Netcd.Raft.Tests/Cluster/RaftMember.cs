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
    private readonly Queue<LogWrite> _unwritten = [];
    private readonly Queue<LogWrite> _unsynced = [];
    private RaftNode? _node;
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

    /// <summary>While true, no sync completes. A snapshot, and what follows it, is not even written.</summary>
    public bool IsDiskHeld { get; private set; }

    /// <summary>Whether a write waits for its sync.</summary>
    public bool WaitsForDisk => _unwritten.Count + _unsynced.Count > 0;

    /// <summary>Every write since the test began.</summary>
    public IEnumerable<LogWrite> Writes => Readies.Select(static ready => ready.Write).OfType<LogWrite>();

    public void Start()
    {
        Assert.False(IsUp);
        State = disk.Snapshot.State;
        _node = new RaftNode(options.ConfigOf(id, _startCount++), disk.Load());
        observer.Started(this);
        HandleAllReady();
    }

    /// <summary>Stops immediately. Unsynced data is lost.</summary>
    public void Crash()
    {
        _node = null;
        IsDiskHeld = false;
        _unwritten.Clear();
        _unsynced.Clear();
        _received.Clear();
        disk.LosePower();
    }

    /// <summary>Calls the node, then handles all resulting Readys.</summary>
    public void Do(Action<RaftNode> call)
    {
        Call(call);
        HandleAllReady();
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
        HandleAllReady();
    }

    /// <summary>Takes a snapshot of the applied state. The node retains the last <paramref name="keptCount"/> entries.</summary>
    public void TakeSnapshot(ulong keptCount)
    {
        var index = State.Index;
        if (index <= disk.Snapshot.Id.Index || WaitsForDisk) // No snapshot may be ahead of the synced log.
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
        RunDisk();
        while (IsUp && Node.HasReady)
        {
            HandleReady(Node.TakeReady());
            RunDisk();
        }
    }

    private void RunDisk()
    {
        while (_unwritten.TryPeek(out var write) && (write.Snapshot is null || !IsDiskHeld))
        {
            _unsynced.Enqueue(_unwritten.Dequeue());
            Call(node => node.OnWritten(write));
        }

        while (_unsynced.TryPeek(out var write) && (!write.MustSync || !IsDiskHeld))
        {
            disk.Save(_unsynced.Dequeue(), write.Snapshot is { } metadata ? _received[metadata.Id] : null);
            observer.Saved(this, write.Entries);
            if (write.MustSync)
            {
                Call(node => node.OnSynced(write));
            }
        }
    }

    private void HandleReady(Ready ready)
    {
        Readies.Add(ready);
        SendAll(ready.Messages);
        if (ready.Write is { } write)
        {
            _unwritten.Enqueue(write);
        }

        if (ready.Snapshot is { } snapshot)
        {
            State = _received[snapshot.Id].State;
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
        new(Node.LastApplied, Node.Configuration, State);
}
