using Netcd.Mvcc.Commands;
using Netcd.Raft.Log;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;
using Netcd.Server.Logging;

namespace Netcd.Agent;

/// <summary>The timeline that an agent writes during one turn: which chain it is in, and where the next begins.</summary>
/// <param name="agent">The agent.</param>
/// <param name="turn">Its turn.</param>
/// <param name="otherTimeline">That of the agent's own cluster, if the turn is for another.</param>
internal sealed class TimelineWriter(AgentContext agent, AgentTurn turn, string? otherTimeline) : IAsyncDisposable
{
    /// <summary>The last chain of the timeline that has a base, once it cannot be continued.</summary>
    private (OpenChain Chain, RaftCount Raft, string? GapReason)? _ended;

    private readonly List<string> _leftTimelines = otherTimeline is null ? [] : [otherTimeline];
    private bool _isLoaded;

    public AgentTurn Turn => turn;

    /// <summary>The chain that is being written; null if the next must begin with a snapshot.</summary>
    public ChainAppender? Appender { get; private set; }

    /// <summary>What etcd is known to have reached in this timeline; null if there is no timeline.</summary>
    public BackupEnd? End => Appender is { Replica: var replica }
        ? new(turn.Cluster, replica.Revision, replica.Raft, (replica.FindOverlap(), agent.Options.OverlapRevisions / 4))
        : _ended is var (chain, raft, _) ? new(turn.Cluster, chain.Head.Last.Revision, raft, Overlap: null) : null;

    /// <summary>Restores the replica from the object store, unless that is done.</summary>
    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        if (_isLoaded)
        {
            return;
        }

        using var stored = new StoredTimeline(agent, cancellationToken);
        _ended = null;
        if (await agent.Threads.CallAsync(() => stored.FindEnd(turn.Cluster)) is { } span)
        {
            await NoteLeftAsync(span.Chain);
            var chain = await agent.Threads.CallAsync(() => stored.Open(span));
            try
            {
                Continue(chain, await agent.Threads.CallAsync(() => stored.Load(span, turn, cancellationToken)));
            }
            catch (ArchiveException damage)
            {
                _ended = (chain, RaftCount.Of(chain.Head.Last), damage.Message);
            }
        }

        _isLoaded = true;
    }

    /// <summary>Forgets the replica, which is in doubt. The next <see cref="LoadAsync"/> restores it.</summary>
    public async Task UnloadAsync()
    {
        _isLoaded = false;
        await DisposeAppenderAsync();
    }

    /// <summary>Ends the chain. The timeline continues with <see cref="BeginChainAsync"/>.</summary>
    /// <param name="gapReason">A sentence that says why points in time are missing; null if none is.</param>
    public async Task EndChainAsync(string? gapReason)
    {
        if (Appender is { Chain.Base: not null } appender)
        {
            _ended = (appender.Chain, appender.Replica.Raft, gapReason);
        }
        else if (_ended is var (chain, raft, earlierReason))
        {
            _ended = (chain, raft, earlierReason ?? gapReason);
        }

        await DisposeAppenderAsync();
    }

    /// <summary>Ends the timeline, since etcd has another history.</summary>
    public async Task LeaveAsync(string reason)
    {
        var left = (Appender?.Chain ?? _ended?.Chain)?.Name.TimelineId;
        AgentLog.AgentLeavesTimeline(agent.Logger, left ?? "", reason);
        _leftTimelines.AddRange(left is null ? [] : [left]);
        agent.Progress.OnDisproved();
        _ended = null;
        await DisposeAppenderAsync();
    }

    /// <summary>Begins a chain with the data of a snapshot, and a timeline if there is none.</summary>
    public async Task BeginChainAsync(EtcdSnapshot snapshot, RaftCount raft)
    {
        Invariant.Holds(Appender is null);
        var id = new EntryId(raft.Term, turn.NextIndex(_ended?.Chain.Head.Last.Id.Index ?? 0));
        var point = new ArchivePoint(id, (ulong)raft.IndexOverRevision, snapshot.Time.Ms, snapshot.Revision, V2Index: 0);
        var entry = new Entry { Type = EntryType.Normal, Id = id };
        var last = new ArchivedEntry(entry, point, ApplyRules.None) { Clock = snapshot.Time.Clock };
        var chain = NewChain(last);

        // A cluster with another ID may be a drill that the endpoints lead to, so only a person dismisses the original there.
        if (snapshot.DismissedTimeline is { } dismissed && dismissed != otherTimeline && _leftTimelines.Contains(dismissed))
        {
            await agent.Threads.Run(() => new LeftTimelines(agent.Archive).GiveUp(dismissed));
            _leftTimelines.RemoveAll(left => left == dismissed);
        }

        await NoteLeftAsync(chain.Name);
        var log = await agent.Threads.CallAsync(snapshot.Load);
        Appender = new ChainAppender(agent, turn, chain, new Replica(log, last, turn, agent.Options));
    }

    public async ValueTask DisposeAsync()
    {
        await DisposeAppenderAsync();
        await turn.DisposeAsync();
    }

    private async Task NoteLeftAsync(ChainName chain)
    {
        if (_leftTimelines.Count > 0)
        {
            await agent.Threads.Run(() => new LeftTimelines(agent.Archive).Add(chain.TimelineId, _leftTimelines));
            _leftTimelines.Clear();
        }
    }

    private void Continue(OpenChain chain, Replica replica)
    {
        var end = $"{chain.Head.Last}";
        AgentLog.AgentLoaded(agent.Logger, chain.Name.TimelineId, end);

        // With this entry, the chain outranks whatever the last agent may still upload.
        replica.AddEmpty(replica.LastTime);
        if (chain.Base is null)
        {
            MemberLog.ArchiveNewChain(agent.Logger, chain.Name.TimelineId, "--backup-key-file has a new key.");
            _ended = (chain, replica.Raft, GapReason: null);
            replica.TakeEntries();
            chain = NewChain(replica.Last);
        }

        Appender = new ChainAppender(agent, turn, chain, replica);
    }

    private OpenChain NewChain(ArchivedEntry first)
    {
        var previous = _ended?.Chain;
        var startMs = Math.Max(agent.Archive.NowMs, (previous?.Name.StartMs ?? 0) + 1);
        var name = new ChainName(turn.Cluster, previous?.Name.History ?? agent.Options.Archive.NewId(), startMs);
        var head = new ChainHead(first.Point, Segments: 0, LogBytes: 0) { Clocks = ClockRun.Add([], first) };
        return new OpenChain(name, previous?.HistoryStartMs ?? startMs, head)
        {
            FromMs = previous?.Head.Last.TimeMs ?? first.Point.TimeMs,
            Gap = _ended is (var ended, _, { } reason) ? (ended.Head.Last, reason) : null,
        };
    }

    private async Task DisposeAppenderAsync()
    {
        var appender = Appender;
        Appender = null;
        await (appender?.DisposeAsync() ?? ValueTask.CompletedTask);
    }
}
