using Netcd.Mvcc.Commands;
using Netcd.Raft.Log;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;

namespace Netcd.Agent;

/// <summary>The timeline that agents wrote last for a cluster ID, as the object store has it. Every call blocks.</summary>
internal sealed class StoredTimeline : IDisposable
{
    private static readonly TimeSpan RetryTimeout = TimeSpan.FromSeconds(20);

    /// <summary>Less than a restore takes, since the agent's memory has a goal.</summary>
    private const long ReadAheadBytesMax = 16 * 1024 * 1024;

    private readonly AgentContext _agent;
    private readonly ArchiveStore _archive; // It has the old keys too.

    public StoredTimeline(AgentContext agent, CancellationToken cancellationToken)
    {
        _agent = agent;
        var options = agent.Options.Archive;
        if (agent.Options.ReadsAhead)
        {
            options = options.ForReading(RetryTimeout, (_, time) => Task.Delay(time, cancellationToken).Wait(cancellationToken));
            options = options with { ReadAheadBytes = Math.Min(options.ReadAheadBytes, ReadAheadBytesMax) };
        }

        _archive = ArchiveStore.Open(options, agent.Time);
    }

    /// <summary>Returns the last chain; null if there is none, or if nothing of it can be read.</summary>
    /// <exception cref="ArchiveException">It has another key.</exception>
    public ArchiveSpan? FindEnd(ulong cluster)
    {
        var all = _archive.ListBases().Where(name => name.Chain.Cluster == cluster && name.IsByAgent).ToList();
        if (all.Count == 0)
        {
            return null;
        }

        var newest = all.MaxBy(static name => (name.Index, name.TakenMs)).Chain;
        var bases = all.FindAll(name => name.Chain == newest);

        // A backup in clear text is not continued under a key: whoever may write to the bucket could have forged it.
        if (TimelineEnd.Read(_archive, bases) is { Chain: null, Fault: { HasOtherKey: true } fault }
            && _archive.ListClearBases(bases) is [])
        {
            throw new ArchiveException(
                $"{fault.Message} Give the agent the --backup-key-file of history {newest.TimelineId}. For a new key, write it on "
                + "the first line of that file, and the old key on the second.");
        }

        return ArchiveSpan.TryRead(_archive, bases) is [var span] ? span : null;
    }

    /// <summary>Returns the chain as a writer continues it. It has no base if the key has changed.</summary>
    public OpenChain Open(ArchiveSpan span) => new(span.Chain, span.HistoryStart.ToUnixTimeMilliseconds(), span.End)
    {
        Base = _agent.Archive.FindUsable(span.Bases.Reverse(), onFault: static _ => { }),
    };

    /// <summary>Restores the end of a chain.</summary>
    /// <exception cref="ArchiveException">An object is damaged or missing.</exception>
    public Replica Load(ArchiveSpan span, AgentTurn turn, CancellationToken cancellationToken)
    {
        // From the newest base only: if that is damaged, the chain must not continue.
        using var replay = Open(span with { Bases = [span.Bases[^1]] }, new PointInTime(), cancellationToken);
        var end = span.End.Last;
        if (replay.Point.Mark != end.Mark || replay.Point.Revision != end.Revision)
        {
            throw new ArchiveException($"The restore arrives at {replay.Point}, and the backup ends at {end}.");
        }

        var last = new ArchivedEntry(new Entry { Type = EntryType.Normal, Id = end.Id }, end, ApplyRules.None)
        {
            EarliestMs = span.End.Clocks[^1].EndMs,
            Clock = span.End.Clocks[^1].Clock,
        };
        return new Replica(replay.TakeLog(), last, turn, _agent.Options);
    }

    /// <summary>Restores a snapshot's revision from the newest base before it, and compares the keys.</summary>
    /// <exception cref="ArchiveException">An object is damaged or missing, or the keys differ.</exception>
    public void Verify(ChainName chain, EtcdSnapshot snapshot, CancellationToken cancellationToken)
    {
        var point = new PointInTime { Revision = snapshot.Revision };
        var spans = ArchiveSpan.Read(_archive, _archive.ListBases().Where(name => name.Chain == chain));
        var span = spans is [] ? throw new ArchiveException($"The backup has no base of chain {chain}.") : point.FindIn(spans);
        var newest = span.Bases.Last(name => _archive.ReadManifest(name).Point.Revision <= snapshot.Revision);
        using var replay = Open(span with { Bases = [newest] }, point, cancellationToken);
        if (snapshot.FindDifference(replay.V3Store, snapshot.Revision, cancellationToken) is { } difference)
        {
            throw new ArchiveException($"The restore differs from etcd's snapshot: {difference}.");
        }
    }

    /// <summary>Restores the kept point that has waited longest, and records the result for that point alone.</summary>
    public void VerifyKept(CancellationToken cancellationToken)
    {
        try
        {
            var readings = new BaseReadings(_archive);
            if (readings.ChooseKept(_archive.ListKept(), forRestore: true) is not { } name)
            {
                return;
            }

            try
            {
                ArchiveReplay.Verify(_archive, ArchiveSpan.ReadKept(_archive, name), _agent.Folder.Path, RoomCheck(cancellationToken));
                readings.AddRestore(name, fault: null);
                AgentLog.AgentVerifiedKept(_agent.Logger, name.KeptAs);
            }
            catch (ArchiveException damage)
            {
                readings.AddRestore(name, damage.Message); // The inspector reports it, unless the point was deleted meanwhile.
            }
        }
        catch (Exception failure) when (failure is IOException or OutOfMemoryException)
        {
            AgentLog.AgentKeptFailed(_agent.Logger, AgentProgress.Describe(failure));
        }
    }

    public void Dispose() => _archive.Dispose();

    private ArchiveReplay Open(ArchiveSpan span, PointInTime point, CancellationToken cancellationToken) =>
        ArchiveReplay.Open(_archive, span, point, _agent.Folder.Path, RoomCheck(cancellationToken));

    private Action<long> RoomCheck(CancellationToken cancellationToken) => bytes =>
    {
        cancellationToken.ThrowIfCancellationRequested();
        _agent.Folder.RequireRoom(bytes);
    };
}
