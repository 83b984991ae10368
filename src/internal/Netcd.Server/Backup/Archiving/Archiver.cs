using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Scheduling;
using Netcd.Wire;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Writes the continuous backup (decision 60), as a machine with the states of <see cref="ArchiverState"/>.</summary>
/// <remarks>It takes one step at a time, and has no thread or clock of its own. The member waits for it only briefly, at a stop.</remarks>
internal sealed class Archiver(
    ArchiveStore archive,
    ArchiveOptions options,
    RetentionChoice retentionChoice,
    AppliedTail tail,
    WriterChoice choice,
    ClusterTimeline timeline,
    ChainFinder finder,
    ClaimJudge judge,
    FollowerWatch watch,
    BackupInspector inspector,
    Func<ChainWriter, ChainUpkeep> startUpkeep,
    IMemberThreads threads,
    TimeProvider time,
    ILogger logger,
    Task completion,
    CancellationToken stopping)
{
    /// <summary>The checks after which a writer may delete. Even a slow original has voided the claim of its copy by then.</summary>
    private const int ChecksBeforeDeletion = 3;

    private const ConfigureAwaitOptions IgnoreFailure =
        ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing;

    private static readonly TimeSpan StepInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan StopWaitMax = TimeSpan.FromSeconds(2);

    /// <summary>A member that has only just become the writer needs about ten requests, one after another.</summary>
    private static readonly TimeSpan SlowStoreWaitMax = TimeSpan.FromSeconds(7);

    private static readonly TimeSpan BaseCheckInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly Deadline _log = new(time);
    private readonly Deadline _bugLog = new(time);
    private readonly HeartbeatWriter _heartbeats = new(archive, threads, time);
    private Task _running = Task.CompletedTask;
    private Search? _search;
    private Session? _session;
    private bool _isFailing;
    private ulong _savedIndex;
    private Task? _stopWait;
    private volatile bool _isResponsible; // For uploading this member's writes.
    private volatile bool _staysWriter;
    private volatile bool _stopsOnTrial;
    private volatile WriteAge? _lag;
    private volatile WriteAge? _last;
    private volatile ArchiveStatus _status = new(IsWriter: false, LastWrite: null, BehindSince: null, Gaps: 0);

    /// <summary>Any thread. It stays true while a call to the object store hangs: what that call uploads counts as missing.</summary>
    public ArchiveStatus Status => _status with { IsWriter = choice.IsChosen, Lag = _lag?.Read(time), LastWriteAge = _last?.Read(time) };

    /// <summary>What the member reports to its peers: its tag, and its claim once that is confirmed. Any thread.</summary>
    public string Announcement => timeline.Tag is { } tag ? $"{tag}-{_status.Writer:x8}" : "";

    private ArchiverState State => _session is { } session
        ? session.Chain.Base is null ? ArchiverState.UploadingBase : ArchiverState.Appending
        : _search is null ? ArchiverState.Following : ArchiverState.Searching;

    /// <summary>Any thread. The status may be older than the last write, while a call to the object store hangs.</summary>
    private bool LacksWrites => (_isResponsible || _staysWriter) && tail.Last?.Entry.Index > Volatile.Read(ref _savedIndex);

    /// <summary>Runs until the member stops, and until the job that it then abandons has ended.</summary>
    /// <param name="published">Completes when the member has applied a write of its own.</param>
    public async Task RunAsync(Task published)
    {
        _running = StepUntilStoppedAsync(published);
        await _running;
        var job = _session?.Upkeep.Job ?? Task.CompletedTask;
        Enter(search: null);
        await job.ConfigureAwait(IgnoreFailure);
    }

    /// <summary>Keeps a writer in its role beyond the handover, since its successor may stop too, or lack its writes. Any thread.</summary>
    public void BeginStop() => _staysWriter = choice.WasChosenLast;

    /// <summary>Gives the last writes of a stopped member a short time to reach the object store, and warns if they have not.</summary>
    public Task WaitForStopAsync() => _stopWait ??= AwaitLastWritesAsync();

    private async Task AwaitLastWritesAsync()
    {
        await _running.WaitAsync(StopWaitMax, time).ConfigureAwait(IgnoreFailure);
        if (LacksWrites)
        {
            await _running.WaitAsync(SlowStoreWaitMax, time).ConfigureAwait(IgnoreFailure);
        }

        if (_stopsOnTrial)
        {
            await _running.WaitAsync(options.TrialTime, time).ConfigureAwait(IgnoreFailure);
        }

        if (LacksWrites && completion.IsCompletedSuccessfully)
        {
            MemberLog.ArchiveIncomplete(logger);
        }
    }

    private async Task StepUntilStoppedAsync(Task published)
    {
        while (!stopping.IsCancellationRequested)
        {
            var hasWorked = await TryStepsAsync(published, isLast: false);
            await Task.Delay(hasWorked ? StepInterval : StepInterval + (options.UploadInterval / 2), time, stopping)
                .ConfigureAwait(IgnoreFailure);
        }

        await TakeLastStepsAsync();
        await completion.ConfigureAwait(IgnoreFailure);
        if (completion.IsCompletedSuccessfully && _session is { Writer.IsOnTrial: true } session)
        {
            // The member may never start again.
            var seconds = Math.Ceiling(session.Check.Left.TotalSeconds);
            MemberLog.ArchiveAwaitsTrial(logger, seconds);
            var trial = Task.Delay(session.Check.Left, time, CancellationToken.None);
            _stopsOnTrial = true;
            _status = _status with { AwaitsTrial = true };
            await trial;
            _status = _status with { AwaitsTrial = false };
            session.Check.Set(TimeSpan.Zero); // A timer rounds down.
            await TakeLastStepsAsync();
        }

        async Task TakeLastStepsAsync()
        {
            if (!await TryStepsAsync(published, isLast: true))
            {
                await TryStepsAsync(published, isLast: true); // One lost response must not cost the writes.
            }
        }
    }

    /// <summary>Does all work that is waiting. Returns false after a failure.</summary>
    private async Task<bool> TryStepsAsync(Task published, bool isLast)
    {
        try
        {
            while (await StepAsync(published.IsCompletedSuccessfully, isLast))
            {
                // More is waiting.
            }

            if (isLast && !choice.HasPeers && timeline.IsConfirmed && _session is { } session)
            {
                await judge.ReleaseAsync(session.Writer.Claim);
            }

            return true;
        }
        catch (InvariantViolatedException bug)
        {
            // The member's own data is not in doubt. A new search takes nothing over from this writer.
            _isFailing = true;
            Enter(search: null);
            if (_bugLog.IsDue)
            {
                _bugLog.Set(LogInterval);
                MemberLog.ArchiveInconsistent(logger, bug);
            }

            return false;
        }
        catch (Exception failure) // The top of a task. Whatever it is, the member must go on.
        {
            Report(failure);
            return false;
        }
        finally
        {
            PublishStatus();
        }
    }

    /// <summary>Does the next piece of work. Returns whether to go on at once.</summary>
    private async Task<bool> StepAsync(bool isPublished, bool isLast)
    {
        if (isPublished && judge.OwnIndex is null)
        {
            judge.OwnIndex = tail.Last?.Entry.Index ?? tail.Start.Index;
            Enter(search: null); // An earlier claim would not distinguish this member from a copy.
        }

        var isChosen = choice.IsChosen && judge.OwnIndex is not null;
        if (!isChosen && !((choice.IsLeaderless || _staysWriter) && choice.MayUpload))
        {
            Enter(search: null);
        }
        else if (State == ArchiverState.Following)
        {
            Enter(new Search(time));
        }

        // Without a leader, and at a stop, a member only appends the writes that it has.
        var mayDecide = isChosen && !isLast;
        PublishStatus();
        switch (State)
        {
            case ArchiverState.Following:
                await (isLast || choice.IsChosen ? Task.CompletedTask : watch.StepAsync());
                return false;
            case ArchiverState.Searching:
                return await SearchAsync(_search!, mayDecide); // The state says that it is set.
            case ArchiverState.UploadingBase or ArchiverState.Appending:
                return await WriteAsync(_session!, mayDecide, isLast); // The same.
            default:
                throw new UnreachableException($"{State} has no step.");
        }
    }

    private async Task<bool> SearchAsync(Search search, bool mayDecide)
    {
        // Without a leader, one search for each new write is enough.
        if (tail.Last?.Entry.Index is not { } lastIndex || (!mayDecide && lastIndex == search.Index))
        {
            return false;
        }

        var tag = timeline.Tag;
        var timeout = options.BridgeTimeout + (tag is null || timeline.IsConfirmed ? TimeSpan.Zero : options.TrialTime);
        var mayWait = search.WaitsSince is not { } since || time.GetElapsedTime(since) < timeout;
        var chain = await (mayDecide ? finder.FindAsync(mayWait && choice.HasPeers) : finder.FindContinuableAsync());
        _savedIndex = chain?.Base is null ? 0 : chain.From.Index;
        if (chain is { Base: null })
        {
            await ReadLeftBehindAsync(chain);
        }

        if (chain is not null && (mayDecide || chain.From.Index < lastIndex) && await ClaimAsync(search, chain, mayDecide) is { } writer)
        {
            Enter(search: null);
            _session = new Session(writer, startUpkeep(writer), time);
            _session.Check.Set(writer.IsOnTrial ? options.TrialTime : options.CheckInterval);
            AnnounceIfUploading(writer);
            return true;
        }

        var hasNewTag = timeline.Tag != tag;
        search.Index = mayDecide ? 0 : lastIndex; // A leader's search also fails without a quorum, which the other kind does not need.
        search.WaitsSince = mayDecide && !hasNewTag ? search.WaitsSince ?? time.GetTimestamp() : null;
        return hasNewTag;
    }

    /// <summary>An object store that refuses even the claim may be full, so the retention runs all the same.</summary>
    private async Task<ChainWriter?> ClaimAsync(Search search, OpenChain chain, bool mayDecide)
    {
        try
        {
            return await judge.ClaimAsync(chain, mayDecide);
        }
        catch (IOException failure) when (mayDecide && search.Retention.IsDue
            && search.Age >= ChecksBeforeDeletion * options.CheckInterval)
        {
            Report(failure);
            search.Retention.Set(ArchiveRetention.Interval);
            var retention = new ArchiveRetention(archive, chain, search.Age, stopping);
            await threads.Run(() => retention.Run(retentionChoice.Settle(chain), ownIndex: 0));
            return null;
        }
    }

    private async Task<bool> WriteAsync(Session session, bool mayDecide, bool isLast)
    {
        if (await session.Upkeep.FinishJobAsync())
        {
            _status = _status with { Gaps = _status.Gaps + 1 };
        }

        // A claim from before the member's first write does not distinguish it from a copy, so it covers no later write.
        var isOutgrown = judge.OwnIndex is null && tail.Last?.Entry.Index > session.Writer.Claim.Latest.Index;
        if (isOutgrown || ((mayDecide || session.Writer.IsOnTrial) && session.Check.IsDue && !await CheckAsync(session, mayDecide)))
        {
            Enter(new Search(time));
            return isLast && isOutgrown;
        }

        if (session.Writer.IsOnTrial)
        {
            return false;
        }

        var headIndex = session.Chain.Head.Last.Id.Index;
        var canGoOn = tail.HasAllAfter(headIndex);
        if (mayDecide)
        {
            session.Upkeep.StartJob(mayStartBase: canGoOn, mayDelete: session.Checks >= ChecksBeforeDeletion);
        }

        // A first base and a deletion may finish. Otherwise an object store that is slower than the clients would never get either.
        if (!canGoOn && !session.Upkeep.IsNeeded)
        {
            Enter(new Search(time));
        }

        if (mayDecide && canGoOn && session.Chain.Base is not null && _heartbeats.IsDue && tail.Clock.CompleteUntilMs is { } readMs
            && archive.NowMs - readMs < ClockRun.ToleranceMs)
        {
            var untilMs = tail.FindFirstAfter(headIndex) is null ? readMs : session.Chain.Head.Last.TimeMs;
            await _heartbeats.StoreAsync(
                new Heartbeat(session.Chain.Name, headIndex, untilMs) { Failure = session.Upkeep.BaseFailure ?? "" });
        }

        if (tail.ReadSegmentAfter(headIndex) is not [_, ..] entries || !(isLast || session.Upload.IsDue || tail.FillsSegment(entries)))
        {
            return false;
        }

        PublishStatus();
        var startedAt = time.GetTimestamp();
        await threads.Run(() => session.Writer.Append(entries));
        session.Upload.Set(options.UploadInterval - time.GetElapsedTime(startedAt));
        if (_isFailing && State == ArchiverState.Appending && !session.Upkeep.HasFailed)
        {
            _isFailing = false;
            _log.Set(TimeSpan.Zero);
            MemberLog.ArchiveRecovered(logger);
        }

        return true;
    }

    /// <summary>Returns whether the chain is still this member's to write. An emptied store takes segments without an error.</summary>
    private async Task<bool> CheckAsync(Session session, bool mayDecide)
    {
        session.Check.Set(options.CheckInterval); // A listing that fails must not keep the segments back.
        var claim = session.Writer.Claim;
        var claims = await judge.ListAsync(claim.History);
        if (!claims.Contains(claim))
        {
            Report(new ArchiveException($"its object {claim} was deleted."));
            if (mayDecide && session.Writer.IsOnTrial && !timeline.IsConfirmed && claims.Count == 0)
            {
                await judge.BeginTimelineAsync(choice.Term); // An original's objection may have been deleted too.
            }

            return false;
        }

        if (!await judge.JudgeAsync(claims, mayDecide, claim))
        {
            return false;
        }

        // An original may have uploaded more during the trial, and died. Readers would join its chain to a new one.
        if (session is { Writer.IsOnTrial: true, Chain.Base: null } && await finder.EndsWithForeignWriteAsync(claim.History))
        {
            return false;
        }

        var wasOnTrial = session.Writer.IsOnTrial;
        judge.EndTrial(session.Writer);
        if (wasOnTrial)
        {
            AnnounceIfUploading(session.Writer);
        }

        tail.DropSaved(_status.SavedIndex);
        session.Checks++;
        if (_status.LeftBehind.Count > 0 || session.Checks == 1)
        {
            await ReadLeftBehindAsync(session.Chain);
        }

        if (!session.BaseCheck.IsDue || session.Chain.Base is not var (name, _))
        {
            return true;
        }

        // A former writer may have finished a newer chain.
        var newest = await finder.FindNewestAsync(claim.History);
        session.BaseCheck.Set(BaseCheckInterval);
        if (newest is not { } found || found.StartMs < name.Chain.StartMs)
        {
            Report(new ArchiveException($"its base {name.ManifestName} was deleted."));
        }

        if (newest != name.Chain)
        {
            return false;
        }

        // Last, so that a failure to read them hides no lost base.
        var verifications = await threads.CallAsync(() => Verification.Read(archive, name.Chain.TimelineId));
        _status = _status with { Verifications = verifications };
        inspector.OnVerifications(verifications);
        return true;
    }

    /// <summary>A claim on trial uploads nothing. After a restart of all members each makes one, and only the leader's lasts.</summary>
    private void AnnounceIfUploading(ChainWriter writer)
    {
        if (writer is { IsOnTrial: false, Chain: { Base: not null } chain })
        {
            MemberLog.ArchiveContinued(logger, chain.Name.TimelineId, chain.From.Index);
        }
    }

    private async Task ReadLeftBehindAsync(OpenChain chain)
    {
        var noted = await threads.CallAsync(() => new LeftTimelines(archive).ListNoted(chain.Name.TimelineId));
        foreach (var history in noted.Except(_status.LeftBehind))
        {
            MemberLog.ArchiveLeftBehind(logger, history);
        }

        _status = _status with { LeftBehind = noted };
    }

    /// <summary>Gives up the claim, if there is one, and starts to search or to follow.</summary>
    private void Enter(Search? search)
    {
        _session?.Upkeep.Dispose();
        _session = null;
        _search = search;
    }

    /// <summary>Without a base nothing can be restored, so the backup stays behind until there is one.</summary>
    private void PublishStatus()
    {
        if (_session?.Chain is { } chain)
        {
            _savedIndex = chain.Base is null ? 0 : chain.Head.Last.Id.Index;
        }

        _isResponsible = choice.IsChosen || _session is not null || (_search is not null && _isFailing);
        var status = inspector.AddTo(_status, _session?.Chain) with
        {
            State = State,
            ClearBases = _session?.Upkeep.ClearBases ?? 0,
            SnapshotFailure = _session?.Upkeep.BaseFailure,
            IsUnreachable = State == ArchiverState.Following && watch.IsUnreachable,
            Writer = timeline.IsConfirmed ? _session?.Writer.Claim.Writer ?? 0 : 0,
            SavedIndex = timeline.IsConfirmed && State == ArchiverState.Appending ? _savedIndex : 0,
            TailBytes = tail.BytesMax - tail.FreeBytes,
            IsApart = State == ArchiverState.Following && watch.IsApart,
        };
        if (State == ArchiverState.Appending && _session?.Chain.Head.Last is { } last && tail.HasAllAfter(last.Id.Index))
        {
            status = status with { LastWrite = last.Time, BehindSince = tail.FindFirstAfter(last.Id.Index)?.Time };
        }
        else
        {
            status = status with { BehindSince = choice.IsChosen ? status.BehindSince ?? time.GetUtcNow() : null };
        }

        _lag = WriteAge.Of(status.BehindSince, _lag, time);
        _last = WriteAge.Of(status.LastWrite, _last, time);
        _status = status;
    }

    private void Report(Exception failure)
    {
        _isFailing = true;
        if (!stopping.IsCancellationRequested && _log.IsDue)
        {
            _log.Set(LogInterval);
            MemberLog.ArchiveFailed(logger, $"{failure.Message.TrimEnd('.')}.");
        }
    }

    /// <summary>The data of <see cref="ArchiverState.Searching"/>.</summary>
    private sealed class Search(TimeProvider time)
    {
        private readonly long _startedAt = time.GetTimestamp();

        public TimeSpan Age => time.GetElapsedTime(_startedAt);

        public Deadline Retention { get; } = new(time);

        /// <summary>The member's last write at the last attempt that needed no leader.</summary>
        public ulong Index { get; set; }

        /// <summary>Since when it waits for its peers.</summary>
        public long? WaitsSince { get; set; }
    }

    /// <summary>The data of the two states in which the member has a claim.</summary>
    private sealed class Session(ChainWriter writer, ChainUpkeep upkeep, TimeProvider time)
    {
        public ChainWriter Writer => writer;

        public ChainUpkeep Upkeep => upkeep;

        public OpenChain Chain => writer.Chain;

        public Deadline Upload { get; } = new(time);

        public Deadline Check { get; } = new(time);

        public Deadline BaseCheck { get; } = new(time);

        /// <summary>The checks that have found nothing against the claim.</summary>
        public int Checks { get; set; }
    }
}
