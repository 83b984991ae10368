using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;
using Netcd.Server.Storage;

namespace Netcd.Agent;

/// <summary>Writes one chain from a replica, with a member's code for segments, bases and the retention. It owns the replica.</summary>
internal sealed class ChainAppender : IAsyncDisposable
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(1);

    private readonly AgentContext _agent;
    private readonly AgentTurn _turn;
    private readonly ChainWriter _writer;
    private readonly ChainUpkeep _upkeep;
    private readonly Deadline _check;
    private Verification? _verification;
    private bool _isClaimed;

    public ChainAppender(AgentContext agent, AgentTurn turn, OpenChain chain, Replica replica)
    {
        (_agent, _turn, Replica) = (agent, turn, replica);
        var (archive, options) = (agent.Archive, agent.Options.Archive);
        var claim = new WriterClaim(chain.Name.Cluster, chain.Name.History, options.NewId(), chain.From, replica.Last.Point.Mark);
        var pacer = new BackgroundPacer(options.UploadInterval, agent.Time); // It sees no writes, so it never waits.
        var bases = new BaseWriter(
            archive, replica.Store, () => Task.FromResult(replica.Freeze()), StartUpload, Replica.LeaseTtlSecondsMin, pacer, agent.Threads,
            agent.Logger);
        _writer = new ChainWriter(archive, replica.Store, chain, claim) { IsOnTrial = false };
        var retention = new RetentionChoice(archive, options, () => options.RetentionOrDefault, agent.Logger);
        _upkeep = new ChainUpkeep(_writer, archive, options, retention, bases, agent.Inspector, agent.Threads, agent.Time, agent.Logger);
        _check = new Deadline(agent.Time);
        agent.Progress.UpdateArchive(static status => status with { Verifications = null });

        BaseUpload StartUpload(CancellationToken abandoned) =>
            new(archive, agent.Folder.CreateSpool(), agent.Threads, agent.Time, options.UploadInterval, abandoned)
            {
                CheckWriter = turn.Check,
            };
    }

    public Replica Replica { get; }

    public OpenChain Chain => _writer.Chain;

    /// <summary>Whether a step has not ended, so that after a failure the replica may differ from the chain.</summary>
    public bool IsInDoubt { get; set; }

    /// <summary>The base or the deletion that runs, or a completed task.</summary>
    public Task Job => _upkeep.Job;

    /// <summary>Uploads the replica's new entries. It tries until that succeeds, while later revisions wait on disk.</summary>
    /// <param name="onFailure">Is called after each attempt that has failed.</param>
    /// <param name="cancellationToken">Ends the attempts.</param>
    /// <exception cref="IOException">The turn is lost.</exception>
    public async Task SaveAsync(Action onFailure, CancellationToken cancellationToken)
    {
        var entries = Replica.TakeEntries();
        while (true)
        {
            try
            {
                _turn.RequireChecked();
                if (entries.Count > 0 || !_isClaimed)
                {
                    await _agent.Threads.Run(() => Upload(entries));
                }

                return;
            }
            catch (IOException failure) when (!_turn.IsLost)
            {
                _agent.Progress.OnFailed(failure);
                onFailure();
                await RunJobsAsync(mayStartBase: false); // The object store may be full.
                await Task.Delay(_agent.Options.Archive.UploadInterval / 2, _agent.Time, cancellationToken);
            }
        }
    }

    /// <summary>Starts a base or a deletion that is due.</summary>
    /// <remarks>All entries must be uploaded, so that a successor continues from a segment that leads to the base.</remarks>
    public async Task TendAsync()
    {
        Invariant.Holds(Replica.Last.Entry.Index == Chain.Head.Last.Id.Index);
        await RunJobsAsync(mayStartBase: true);
        if (_check.IsDue && Chain.Base is var (name, manifest))
        {
            _check.Set(CheckInterval);
            await _agent.Threads.Run(() => Check(name, manifest));
            _agent.Inspector.OnVerifications(_agent.Progress.Read().Archive.Verifications ?? []);
        }
    }

    /// <summary>Records the result of a verification, in the object store if that works.</summary>
    public async Task RecordAsync(Verification verification, long revision)
    {
        if (verification.HasFailed)
        {
            AgentLog.AgentVerificationFailed(_agent.Logger, verification.Fault);
        }
        else
        {
            AgentLog.AgentVerified(_agent.Logger, verification.Duration.TotalSeconds, revision);
        }

        _verification = verification;
        _agent.Progress.UpdateArchive(status => status with { Verifications = WithOwn(status.Verifications ?? []) });
        try
        {
            await _agent.Threads.Run(() => verification.Store(_agent.Archive, Chain.Name.TimelineId));
        }
        catch (IOException failure)
        {
            _verification = verification with { Fault = $"its result was not stored: {failure.Message}" }; // So it is soon repeated.
        }
    }

    public async ValueTask DisposeAsync()
    {
        var job = _upkeep.Job;
        _upkeep.Dispose();
        await job.ConfigureAwait(AgentContext.IgnoreFailure);
        await _agent.Threads.Run(Replica.Dispose);
    }

    private IReadOnlyList<Verification> WithOwn(IReadOnlyList<Verification> others) =>
        _verification is null ? others : [.. others.Where(static one => !one.IsByAgent), _verification];

    private void Upload(List<ArchivedEntry> entries)
    {
        if (!_isClaimed)
        {
            _agent.Archive.Create(_writer.Claim);
            _isClaimed = true;
        }

        if (entries.Count > 0)
        {
            _writer.Append(entries);
        }
    }

    private async Task RunJobsAsync(bool mayStartBase)
    {
        try
        {
            var gaps = await _upkeep.FinishJobAsync() ? 1 : 0;
            _agent.Progress.UpdateArchive(status => status with { Gaps = status.Gaps + gaps, ClearBases = _upkeep.ClearBases });
        }
        catch (IOException failure) when (Chain.Base is null)
        {
            _agent.Progress.OnFailed(failure);
        }
        catch (IOException failure)
        {
            AgentLog.AgentUpkeepFailed(_agent.Logger, failure.Message);
        }

        _agent.Progress.UpdateArchive(status => _agent.Inspector.AddTo(status, Chain) with { SnapshotFailure = _upkeep.BaseFailure });
        _upkeep.StartJob(mayStartBase, mayDelete: !_turn.IsLost);
    }

    /// <summary>Storage that goes back in time loses the newest objects, which a new load can still get from etcd.</summary>
    private void Check(BaseName newest, BaseManifest manifest)
    {
        string? deleted = null;
        try
        {
            deleted = !_agent.Archive.ListAllBases().Any(name => name.Chain == newest.Chain && name.Index >= newest.Index)
                ? $"base {newest.ManifestName}"
                : NameCheck.FindHole(_agent.Archive, Chain.Name, manifest.Head, Chain.Head, LogSegmentName.PerFolder) is { } hole
                    ? $"segment {(hole.Before?.Number ?? manifest.Head.Segments) + 1} of chain {Chain.Name}"
                : null;

            // Last, so that a failure to read them hides no loss.
            var noted = new LeftTimelines(_agent.Archive).ListNoted(Chain.Name.TimelineId);
            var stored = Verification.Read(_agent.Archive, Chain.Name.TimelineId);
            _agent.Progress.UpdateArchive(status => status with { LeftBehind = noted, Verifications = WithOwn(stored) });
        }
        catch (IOException)
        {
            // The next upload, or the check of the turn, reports an object store that fails.
        }

        if (deleted is not null)
        {
            _agent.Progress.OnDisproved();
            throw new ArchiveException($"the backup's {deleted} was deleted.");
        }
    }
}
