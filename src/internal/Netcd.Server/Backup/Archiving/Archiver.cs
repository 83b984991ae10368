using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Logging;
using Netcd.Server.Options;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Writes the continuous backup (decision 60): segments on its own thread, bases and deletions on a second one.</summary>
/// <remarks>The member never waits for it, except briefly at a stop. Its pauses are in real time, like the store.</remarks>
internal sealed class Archiver(
    ArchiveStore archive,
    ArchiveOptions options,
    AppliedTail tail,
    WriterChoice choice,
    ChainFinder finder,
    BaseWriter bases,
    MvccReader store,
    TimeProvider clock,
    ILogger logger,
    CancellationToken stopping)
{
    private const long SegmentBytesMax = 4 * 1024 * 1024;

    /// <summary>A base is due when the log after the last is as large as that, and as this.</summary>
    private const long LogBytesPerBaseMin = 256 * 1024 * 1024;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan StopWaitMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan BaseAgeMax = TimeSpan.FromDays(1);
    private static readonly TimeSpan RetentionInterval = TimeSpan.FromHours(1);
    private static readonly TimeSpan BaseCheckInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LookPauseMax = TimeSpan.FromMinutes(1);

    private Task _running = Task.CompletedTask;
    private OpenChain? _chain;
    private (Task<Action> Result, CancellationTokenSource Abandon, bool IsBase)? _job;
    private long _uploadedAt;
    private (long? At, bool IsWanted) _baseCheck;
    private long _jobFailedAt;
    private long? _loggedAt;
    private (long At, TimeSpan Pause) _lastLook;
    private (ulong Term, bool HasWrite, long? Since) _bridge;
    private long? _searchingSince;
    private long _retainedMs;
    private ulong _searchedIndex;
    private DateTimeOffset? _behindSince;
    private long _gaps;
    private volatile ArchiveStatus _status = new(IsWriter: false, LastWrite: null, BehindSince: null, Gaps: 0);

    /// <summary>Any thread. It stays true while a call to the store hangs: what that call uploads counts as missing.</summary>
    public ArchiveStatus Status => _status with { IsWriter = choice.IsChosen };

    private long SegmentBytes => Math.Min(SegmentBytesMax, tail.BytesMax / 4);

    private long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    public void Start() => _running = StartThread(() =>
    {
        Run();
        return true;
    });

    /// <summary>Gives the last writes of a stopped member a moment to reach the store.</summary>
    public Task WaitForStopAsync() => Task.WhenAny(_running, Task.Delay(StopWaitMax));

    private static Task<T> StartThread<T>(Func<T> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private void Run()
    {
        using var wake = new ManualResetEventSlim();
        using var registration = stopping.Register(wake.Set);
        for (var isLast = false; !isLast;)
        {
            isLast = stopping.IsCancellationRequested;
            var pause = TimeSpan.Zero;
            try
            {
                while (Step(isLast))
                {
                    // More is waiting.
                }
            }
            catch (Exception failure) // The top of a thread. Whatever it is, the member must go on.
            {
                Report(failure);
                pause = options.UploadInterval / 2;
            }

            wake.Wait(PollInterval + pause, CancellationToken.None);
        }

        Task job = _job?.Result ?? Task.CompletedTask;
        Close();
        job.ContinueWith(_ => archive.Dispose(), TaskScheduler.Default);
    }

    /// <summary>Does the next piece of work. Returns whether to go on at once.</summary>
    private bool Step(bool isLast)
    {
        var isChosen = choice.IsChosen;
        if (!isChosen && !choice.IsLeaderless)
        {
            Close();
            (_behindSince, _searchingSince) = (null, null);
            PublishStatus(pending: null);
            if (!isLast)
            {
                LookForHistory();
                BridgeForNewWriter();
            }

            return false;
        }

        FinishJob();
        if ((_chain ?? Open(mayStart: isChosen && !isLast)) is not { } chain)
        {
            return false;
        }

        var first = tail.ReadAfter(chain.Head.Last.Id.Index, bytes: 1);
        if (isChosen && !isLast)
        {
            CheckBase(chain);
            StartJob(chain, mayStartBase: first is not null);
        }

        if (first is null)
        {
            // A first base and a deletion may finish. Otherwise a store that is slower than the clients would never get either.
            if (_job is not { } job || (job.IsBase && chain.Base is not null))
            {
                Close();
            }

            return false;
        }

        PublishStatus(first.FirstOrDefault()?.Point.Time);
        var isDue = isLast || Stopwatch.GetElapsedTime(_uploadedAt) >= options.UploadInterval;
        if (first.Count == 0 || tail.ReadAfter(chain.Head.Last.Id.Index, SegmentBytes) is not { } entries
            || !(isDue || entries.Sum(static entry => entry.Bytes) >= SegmentBytes))
        {
            return false;
        }

        Append(chain, entries);
        return true;
    }

    /// <summary>A member that does not write learns which history is its cluster's, while its log can still prove that.</summary>
    private void LookForHistory()
    {
        if (finder.KnowsHistory || Stopwatch.GetElapsedTime(_lastLook.At) < _lastLook.Pause)
        {
            return;
        }

        var pause = _lastLook.Pause + options.UploadInterval;
        _lastLook = (Stopwatch.GetTimestamp(), pause < LookPauseMax ? pause : LookPauseMax);
        try
        {
            finder.Find(mayStart: false, awaitsBridge: false, NowMs, stopping);
        }
        catch (IOException)
        {
            // The writer reports a store that fails.
        }
    }

    /// <summary>A new leader lacks the writes before a snapshot that it has just received, so the others upload those.</summary>
    /// <remarks>They look after each election and after its first write, and leave the leader time to do it itself.</remarks>
    private void BridgeForNewWriter()
    {
        var (term, last) = (choice.Term, tail.Last?.Id ?? default);
        if ((term, last.Term == term) != (_bridge.Term, _bridge.HasWrite))
        {
            _bridge = (term, last.Term == term, _bridge.Since ?? Stopwatch.GetTimestamp());
        }

        if (_bridge.Since is not { } since || Stopwatch.GetElapsedTime(since) < 1.5 * options.UploadInterval)
        {
            return;
        }

        try
        {
            _chain = finder.FindStalled();
            while (_chain is { } chain && chain.Head.Last.Id.Index < last.Index
                && tail.ReadAfter(chain.Head.Last.Id.Index, SegmentBytes) is [_, ..] entries)
            {
                Append(chain, entries);
            }

            _bridge.Since = null;
        }
        catch (IOException)
        {
            _bridge.Since = Stopwatch.GetTimestamp(); // The writer reports a store that fails.
        }

        Close();
    }

    private OpenChain? Open(bool mayStart)
    {
        PublishStatus(pending: null);

        // Without a leader, one search for each new write is enough.
        if (tail.Last is not { } last || (!mayStart && last.Id.Index == _searchedIndex))
        {
            return null;
        }

        var isPatient = _searchingSince is not { } since || Stopwatch.GetElapsedTime(since) < options.BridgeTimeout;
        _chain = finder.Find(mayStart, awaitsBridge: isPatient && choice.HasPeers, NowMs, stopping);
        _searchingSince = _chain is null && mayStart ? _searchingSince ?? Stopwatch.GetTimestamp() : null;
        _searchedIndex = last.Id.Index;
        if (_chain is { Base: not null } found)
        {
            MemberLog.ArchiveContinued(logger, found.Name.HistoryId, found.Head.Last.Id.Index);
        }

        return _chain;
    }

    private void Append(OpenChain chain, List<ArchivedEntry> entries)
    {
        var (previous, bytes) = (chain.Head, entries.Sum(static entry => entry.Bytes));
        var timeMs = previous.Last.TimeMs;
        for (var i = 0; i < entries.Count; i++)
        {
            timeMs = Math.Max(timeMs, entries[i].Point.TimeMs); // The last writer's clock may have been ahead.
            var (entry, point, rules) = entries[i];
            entries[i] = new ArchivedEntry(PasswordScrubber.Scrub(entry), point with { TimeMs = timeMs }, rules);
        }

        var head = new ChainHead(entries[^1].Point, previous.Segments + 1, previous.LogBytes + bytes);
        var segment = new LogSegment(head, previous.Last, StateHashes.OfChanges(store, previous.Last, head.Last), entries);
        var startedAt = Stopwatch.GetTimestamp();
        var name = chain.Name.SegmentName(previous.NextIndex);
        if (!archive.Objects.TryCreate(name, archive.Seal(name, bytes, segment.Write)))
        {
            // Another writer was first, or the response to an earlier attempt was lost.
            (head, var damage) = archive.ReadHead(chain.Name, previous);
            if (damage is not null || head == previous || tail.Contains(head.Last) != true)
            {
                Close();
                return;
            }
        }

        (chain.Head, _uploadedAt, _baseCheck.IsWanted) = (head, startedAt, true);
        if (_loggedAt is not null && chain.Base is not null && _jobFailedAt == 0)
        {
            _loggedAt = null;
            MemberLog.ArchiveRecovered(logger);
        }
    }

    /// <summary>An emptied store still takes segments, which restore nothing. Only an upload is followed by a check.</summary>
    private void CheckBase(OpenChain chain)
    {
        if (!_baseCheck.IsWanted || chain.Base is not var (name, _)
            || (_baseCheck.At is { } at && clock.GetElapsedTime(at) < BaseCheckInterval))
        {
            return;
        }

        _baseCheck.At = clock.GetTimestamp(); // A read that fails must not keep the segments back.
        var isMissing = archive.Objects.Read(name.ManifestName) is null;
        _baseCheck.IsWanted = false;
        if (isMissing)
        {
            Close();
            PublishStatus(pending: null);
            throw new ArchiveException($"its base {name.ManifestName} was deleted.");
        }
    }

    /// <summary>Starts a base or a deletion if one is due. A job returns what this thread must do with its result.</summary>
    private void StartJob(OpenChain chain, bool mayStartBase)
    {
        var retryDelay = options.UploadInterval * (chain.Base is null ? 1 : 30);
        if (_job is not null || (_jobFailedAt != 0 && Stopwatch.GetElapsedTime(_jobFailedAt) < retryDelay))
        {
            return;
        }

        var (head, nowMs) = (chain.Head, NowMs);
        var isRetentionDue = nowMs - _retainedMs >= RetentionInterval.TotalMilliseconds;

        // The retention goes first, since a base may fail because the store is full. Only the first base of a chain is more urgent.
        if (mayStartBase && IsBaseDue(chain, nowMs) && (!isRetentionDue || (chain.Base is null && _jobFailedAt == 0)))
        {
            Start(isBase: true, abandoned =>
            {
                var saved = bases.Write(chain, head, nowMs, abandoned);
                return () => OnBaseSaved(chain, saved);
            });
        }
        else if (isRetentionDue)
        {
            var oldestMs = nowMs - (long)options.Retention.TotalMilliseconds;
            _retainedMs = nowMs;
            var hadBase = chain.Base is not null;
            Start(isBase: false, abandoned =>
            {
                var hasBase = ArchiveRetention.Run(archive, chain.Name, finder.IsOwn, oldestMs, nowMs, abandoned);
                return hadBase && !hasBase ? Close : static () => { }; // Someone has emptied the store.
            });
        }

        void Start(bool isBase, Func<CancellationToken, Action> job)
        {
            var abandon = new CancellationTokenSource();
            _job = (StartThread(() => job(abandon.Token)), abandon, isBase);
        }
    }

    private bool IsBaseDue(OpenChain chain, long nowMs) => chain.Base is not var (name, manifest)
        || (chain.Head.Last.Id.Index > name.Index
            && (chain.Head.Segments - manifest.Head.Segments >= options.SegmentsPerBase
                || chain.Head.LogBytes - manifest.Head.LogBytes >= Math.Max(LogBytesPerBaseMin, manifest.Bytes)
                || nowMs - name.TakenMs >= Math.Min(BaseAgeMax.TotalMilliseconds, options.Retention.TotalMilliseconds / 2)));

    private void FinishJob()
    {
        if (_job is not ({ IsCompleted: true } result, var abandon, _))
        {
            return;
        }

        abandon.Dispose();
        (_job, _jobFailedAt) = (null, result.IsFaulted ? Stopwatch.GetTimestamp() : 0);
        if (result.Exception is { } failure)
        {
            Report(failure.InnerExceptions[0]);
        }
        else
        {
            result.Result(); // It is complete.
        }
    }

    private void OnBaseSaved(OpenChain chain, (BaseName Name, BaseManifest Manifest) saved)
    {
        if (chain is { Base: null, Gap: var (from, reason) })
        {
            _gaps++;
            MemberLog.ArchiveGap(logger, $"{from}", $"{saved.Manifest.Point}", reason);
        }

        (chain.Base, _retainedMs) = (saved, 0);
    }

    private void Close()
    {
        _job?.Abandon.Cancel();
        _job?.Result.ContinueWith(static ended => ended.Exception, TaskScheduler.Default); // Nobody else observes it.
        (_chain, _job) = (null, null);
    }

    /// <summary>Without a base nothing can be restored, so the backup stays behind until there is one.</summary>
    private void PublishStatus(DateTimeOffset? pending)
    {
        var isRestorable = _chain?.Base is not null;
        _behindSince = isRestorable ? pending : _behindSince ?? (choice.IsChosen ? clock.GetUtcNow() : null);
        _status = new ArchiveStatus(IsWriter: false, isRestorable ? _chain?.Head.Last.Time : _status.LastWrite, _behindSince, _gaps);
    }

    private void Report(Exception failure)
    {
        if (!stopping.IsCancellationRequested && (_loggedAt is not { } at || Stopwatch.GetElapsedTime(at) >= LogInterval))
        {
            _loggedAt = Stopwatch.GetTimestamp();
            MemberLog.ArchiveFailed(logger, $"{failure.Message.TrimEnd('.')}.");
        }
    }
}
