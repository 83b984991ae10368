using System.Buffers;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;

namespace Netcd.Agent;

/// <summary>Moves one member's revisions into a queue, with the TTLs of their leases, and with a linearizable read each second.</summary>
/// <remarks>It waits for nothing but etcd and the local disk. A watcher that falls behind makes etcd read its old revisions.</remarks>
internal sealed class RevisionFeed : IAsyncDisposable
{
    /// <summary>Beyond this, the watch waits until the events are on disk.</summary>
    private const int UnqueuedBytesMax = 8 * 1024 * 1024;

    /// <summary>etcd buffers so many responses for a watcher. After that, it reads the later revisions as for a new watch.</summary>
    private const int BufferedResponses = 256;

    private const int ParallelLookups = 32;
    private const int ReadsPerStatus = 10;

    private static readonly TimeSpan QueueInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ReadInterval = TimeSpan.FromSeconds(1);

    /// <summary>For so long the agent may not read its watch, as when it is frozen.</summary>
    private static readonly TimeSpan HoldUpMax = TimeSpan.FromSeconds(2);

    /// <summary>For so long the watch may be silent although there are revisions. etcd needs seconds for a large deletion.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly IEtcdConnection _etcd;
    private readonly AgentContext _agent;
    private readonly CancellationTokenSource _end;
    private readonly Dictionary<long, long> _knownTtls = [];
    private readonly long _revisionAtStart;
    private Batch _batch = new();
    private EtcdHeader _header;
    private long _revision;
    private long _heardAt;
    private long _ranAt;
    private long _bytesPerRevision;
    private volatile bool _isLarge = true; // Whether etcd has so much that a watcher which falls behind can harm it.

    /// <summary>Starts the feed.</summary>
    /// <param name="etcd">The member.</param>
    /// <param name="header">That of the read on which the decision to watch it rests.</param>
    /// <param name="queue">An empty queue. The watch begins after its revision.</param>
    /// <param name="agent">The agent.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public RevisionFeed(
        IEtcdConnection etcd, EtcdHeader header, ArrivalQueue queue, AgentContext agent, CancellationToken cancellationToken)
    {
        (_etcd, _header, _revision, _agent) = (etcd, header, queue.Revision, agent);
        _revisionAtStart = header.Revision;
        _heardAt = _ranAt = agent.Time.GetTimestamp();
        _end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Queue = queue;
        Completion = RunAsync();
    }

    public ArrivalQueue Queue { get; }

    /// <summary>Fails with the reason why the feed has ended. Nothing is added to the queue after that.</summary>
    public Task Completion { get; }

    public async ValueTask DisposeAsync()
    {
        _end.CancelHere();
        await Completion.ConfigureAwait(AgentContext.IgnoreFailure);
        _end.Dispose();
    }

    private async Task RunAsync()
    {
        Task[] loops = [WatchAsync(), ConfirmAsync(), QueueAsync(), KeepTimeAsync()];
        var first = await Task.WhenAny(loops);
        _end.CancelHere();
        await Task.WhenAll(loops).ConfigureAwait(AgentContext.IgnoreFailure);
        await first;
    }

    private async Task WatchAsync()
    {
        await foreach (var encoded in _etcd.WatchAsync(_revision + 1, _end.Token))
        {
            RequireNoHoldUp(Volatile.Read(ref _ranAt));
            var message = WatchMessage.Decode(encoded);
            if (message.CancelReason is { } reason)
            {
                var cause = message.CompactedRevision > 0 ? $"revision {_revision + 1} is compacted" : reason;
                throw new EtcdException($"{_etcd.Endpoint} has ended the watch: {cause}") { CompactedRevision = message.CompactedRevision };
            }

            if (message.Events.Count > 0)
            {
                Add(encoded.Span, message.Events);
            }

            for (var since = _agent.Time.GetTimestamp(); Volatile.Read(ref _batch).Messages.WrittenCount > UnqueuedBytesMax;)
            {
                RequireNoHoldUp(since);
                await Task.Delay(QueueInterval / 10, _agent.Time, _end.Token);
            }
        }

        throw new EtcdException($"{_etcd.Endpoint} has closed the watch");
    }

    private async Task KeepTimeAsync()
    {
        while (true)
        {
            await Task.Delay(HoldUpMax / 4, _agent.Time, _end.Token);
            RequireNoHoldUp(_ranAt);
            Volatile.Write(ref _ranAt, _agent.Time.GetTimestamp());
        }
    }

    /// <summary>etcd reads nothing for a watcher that is blocked. So the watch ends before it is read again.</summary>
    private void RequireNoHoldUp(long since)
    {
        if (_isLarge && _agent.Time.GetElapsedTime(since) > HoldUpMax)
        {
            throw new EtcdException($"the agent was held up, and its watch at {_etcd.Endpoint} may be far behind");
        }
    }

    private void Add(ReadOnlySpan<byte> encoded, List<EtcdEvent> events)
    {
        using var scope = _gate.EnterScope();
        _batch.Messages.Write(encoded);
        _batch.Time = _agent.Clock.Read();
        foreach (var change in events)
        {
            _batch.HasDeletion |= change.IsDeletion;
            if (change.Fields.Lease is not 0 and var lease)
            {
                _batch.Leases.Add(lease);
            }
        }

        var count = Math.Max(1, events[^1].Fields.ModRevision - _revision);
        _bytesPerRevision = ((_bytesPerRevision * BufferedResponses) + encoded.Length) / (BufferedResponses + count);
        _revision = events[^1].Fields.ModRevision;
        _heardAt = _agent.Time.GetTimestamp();
    }

    private async Task ConfirmAsync()
    {
        var raftIndex = 0UL; // An old index still gives a lower bound.
        for (var reads = 0L; ; reads++)
        {
            if (reads % ReadsPerStatus == 0)
            {
                var status = await _etcd.ReadStatusAsync(_end.Token);
                (raftIndex, _isLarge) = (status.RaftIndex, status.UsedBytes > CatchUpCost.BytesMax);
            }

            var startedAt = _agent.Time.GetTimestamp();
            var time = _agent.Clock.Read();
            var seenRevision = Math.Max(_header.Revision, Volatile.Read(ref _revision));
            var header = await _etcd.ReadAsync(_end.Token);

            // The connection to a gRPC proxy outlives the member behind it.
            if (header.Cluster != _header.Cluster || header.Term < _header.Term || header.Revision < seenRevision)
            {
                throw new EtcdException($"{_etcd.Endpoint} now responds with another cluster ID, or with a lower term or revision");
            }

            _header = header;
            Add(new Confirmation(startedAt, time, header.Revision, RaftCount.Of(header, raftIndex)));
            await Task.Delay(ReadInterval, _agent.Time, _end.Token);
        }
    }

    private void Add(Confirmation confirmation)
    {
        using var scope = _gate.EnterScope();
        _batch.Confirmations.Add(confirmation);
        _agent.Progress.OnRead(confirmation.Revision);
        var behind = confirmation.Revision - _revision;
        if (behind <= 0)
        {
            _heardAt = confirmation.StartedAt;
        }
        else if (behind > 2 * _agent.Options.WatchedRevisionsMax || _agent.Time.GetElapsedTime(_heardAt) > SilenceMax
            || (behind > BufferedResponses && behind * _bytesPerRevision > CatchUpCost.BytesMax))
        {
            // Older etcds drop the deletions of the revision that they have compacted, so a new watch would be silent too.
            throw new EtcdException($"the watch at {_etcd.Endpoint} is {behind} revisions behind")
            {
                NeedsSnapshot = behind == 1 && confirmation.Revision == _revisionAtStart,
            };
        }
    }

    /// <summary>Its last round saves what a member has sent just before it died, unless that needs a TTL from the member.</summary>
    private async Task QueueAsync()
    {
        while (!_end.IsCancellationRequested)
        {
            await Task.Delay(QueueInterval, _agent.Time, _end.Token).ConfigureAwait(AgentContext.IgnoreFailure);
            Batch batch;
            long revision;
            using (_gate.EnterScope())
            {
                (batch, _batch, revision) = (_batch, new Batch(), _revision);
            }

            if (batch.Messages.WrittenCount + batch.Confirmations.Count > 0)
            {
                var ttls = await ReadTtlsAsync(batch);
                var arrival = new Arrival(batch.Time, revision, batch.Messages.WrittenMemory, ttls, batch.Confirmations);
                await _agent.Threads.Run(() => Queue.Add(arrival));
            }
        }

        _end.Token.ThrowIfCancellationRequested();
    }

    /// <summary>A deletion may be the end of a lease, whose ID a client may then use again with another TTL.</summary>
    private async Task<Dictionary<long, long>> ReadTtlsAsync(Batch batch)
    {
        const int KnownTtlsMax = 10_000;
        if (batch.HasDeletion || _knownTtls.Count > KnownTtlsMax)
        {
            _knownTtls.Clear();
        }

        foreach (var leases in batch.Leases.Where(lease => _knownTtls.GetValueOrDefault(lease) == 0).ToList().Chunk(ParallelLookups))
        {
            var ttls = await Task.WhenAll(leases.Select(lease => _etcd.ReadGrantedTtlAsync(lease, _end.Token)));
            foreach (var (lease, ttl) in leases.Zip(ttls))
            {
                _knownTtls[lease] = ttl;
            }
        }

        return batch.Leases.ToDictionary(static lease => lease, lease => _knownTtls[lease]);
    }

    private sealed class Batch
    {
        public ArrayBufferWriter<byte> Messages { get; } = new();

        public HashSet<long> Leases { get; } = [];

        public List<Confirmation> Confirmations { get; } = [];

        public ClockReading Time { get; set; }

        public bool HasDeletion { get; set; }
    }
}
