using Microsoft.Extensions.Logging;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Indexing;
using Netcd.Server.Backup.Keeping;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Writes one writer's bases, digests and kept points, checks them, and deletes what has expired, one job at a time.</summary>
internal sealed class ChainUpkeep : IDisposable
{
    /// <summary>A base is due when the log after the last is as large as that, and as this.</summary>
    private const long LogBytesPerBaseMin = 256 * 1024 * 1024;

    private const int LaterBaseRetryFactor = 30;

    private static readonly TimeSpan BaseAgeMax = TimeSpan.FromDays(1);
    private static readonly TimeSpan KeepRetryDelay = TimeSpan.FromMinutes(5);

    private readonly ChainWriter _writer;
    private readonly ArchiveStore _archive;
    private readonly ArchiveOptions _options;
    private readonly RetentionChoice _retentionChoice;
    private readonly BaseWriter _bases;
    private readonly BackupInspector _inspector;
    private readonly IMemberThreads _threads;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _abandon = new();
    private readonly long _startedAt;
    private readonly Deadline _retry;
    private readonly Deadline _retention;
    private readonly Deadline _count;
    private readonly Deadline _keep;
    private Task<(BaseName Name, BaseManifest Manifest)>? _base;
    private Task? _chore; // A deletion, a count, notes, a digest, a check, or the keeping of a point.
    private bool _isChoreOptional;
    private volatile bool _areMembersNoted;
    private string? _baseFailure;
    private volatile string? _keepFailure;
    private volatile int _clearBases;

    public ChainUpkeep(
        ChainWriter writer, ArchiveStore archive, ArchiveOptions options, RetentionChoice retention, BaseWriter bases,
        BackupInspector inspector, IMemberThreads threads, TimeProvider time, ILogger logger)
    {
        (_writer, _archive, _options, _bases, _threads, _time, _logger) = (writer, archive, options, bases, threads, time, logger);
        _retentionChoice = retention;
        _inspector = inspector;
        _startedAt = time.GetTimestamp();
        _retry = new Deadline(time);
        _retention = new Deadline(time);
        _count = new Deadline(time);
        _keep = new Deadline(time);
        ReadKeepRule = () => options.Keep;
    }

    /// <summary>Returns the rule that holds now. Without one, no kept point is deleted either: the flag may have been forgotten.</summary>
    public Func<KeepRule> ReadKeepRule { get; init; }

    /// <summary>Stores the <see cref="MemberNotes"/>, and blocks. An agent has none.</summary>
    public Action<ChainName>? NoteMembers { get; init; }

    /// <inheritdoc cref="ArchiveStatus.ClearBases"/>
    public int ClearBases => _clearBases;

    /// <summary>Whether the last job has failed.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>Why the last base or kept point has failed; null if neither has.</summary>
    public string? BaseFailure => _baseFailure ?? _keepFailure;

    /// <summary>Whether it runs a job that is of use even if the chain ends here: a first base, or a deletion.</summary>
    public bool IsNeeded => (_chore is not null && !_isChoreOptional) || (_base is not null && Chain.Base is null);

    /// <summary>The job that runs, or a completed task.</summary>
    public Task Job => _base ?? _chore ?? Task.CompletedTask;

    private OpenChain Chain => _writer.Chain;

    /// <summary>Starts a job if one is due.</summary>
    /// <param name="mayStartBase">Whether the chain can go on.</param>
    /// <param name="mayDelete">Whether the writer has held the timeline for so long that an original would have objected.</param>
    public void StartJob(bool mayStartBase, bool mayDelete)
    {
        if (_base is not null || _chore is not null || !_retry.IsDue)
        {
            return;
        }

        // The retention goes first, since a base may fail because the bucket is full. Only the first base of a chain is more urgent.
        var nowMs = _archive.NowMs;
        var isRetentionDue = mayDelete && _retention.IsDue;
        if (mayStartBase && IsBaseDue(nowMs) && (!isRetentionDue || (Chain.Base is null && !HasFailed)))
        {
            _base = _bases.WriteAsync(Chain, _writer.Claim, nowMs, _abandon.Token);
        }
        else if (isRetentionDue)
        {
            var retention = new ArchiveRetention(_archive, Chain, _time.GetElapsedTime(_startedAt), _abandon.Token);
            _retention.Set(ArchiveRetention.Interval);
            _chore = _threads.Run(() => retention.Run(_retentionChoice.Settle(Chain), _writer.Claim.Latest.Index));
        }
        else if (mayStartBase && !_areMembersNoted && NoteMembers is { } noteMembers)
        {
            _chore = _threads.Run(() =>
            {
                _retentionChoice.Note(Chain); // The member may stop before it may delete.
                noteMembers(Chain.Name);
                _areMembersNoted = true;
            });
        }
        else if (mayStartBase && mayDelete && _keep.IsDue && Chain.Base is var (name, manifest)
            && ReadKeepRule() is { KeepsAny: true } rule)
        {
            var points = new PeriodicPoints(_archive, _abandon.Token);
            _isChoreOptional = true;
            _chore = _threads.Run(() => Keep(points, rule, name, manifest));
        }
        else if (mayStartBase && _archive.KeyId is not null && _count.IsDue)
        {
            var own = Chain.Name;
            _chore = _threads.Run(() => CountClearBases(own));
        }
        else if (mayStartBase && mayDelete && _inspector.IsDue && Chain.Base is var (newest, _))
        {
            _isChoreOptional = true;
            _chore = _inspector.Start(Chain, newest, _threads, _abandon.Token);
        }
        else if (mayStartBase && _writer.Digests.IsDue(_options.SegmentsPerDigest) && Chain.Base is { } last
            && _writer.Digests.Take(last.Name, last.Manifest.Head.Segments) is var (digest, segments))
        {
            _isChoreOptional = true;
            _chore = _threads.Run(() => StoreDigest(digest, segments));
        }
    }

    /// <summary>Takes the result of a job that has ended, and throws its failure. Returns whether a base has ended a gap.</summary>
    public async Task<bool> FinishJobAsync()
    {
        var (job, saving) = (Job, _base);
        if (!job.IsCompleted || (_base is null && _chore is null))
        {
            return false;
        }

        _base = null;
        _chore = null;
        _isChoreOptional = false;
        HasFailed = !job.IsCompletedSuccessfully;
        _baseFailure = saving is null ? _baseFailure : saving.Exception?.GetBaseException().Message;
        if (HasFailed)
        {
            _retry.Set(_options.UploadInterval * (Chain.Base is null ? 1 : LaterBaseRetryFactor));
        }

        await job;
        return saving is not null && OnBaseSaved(await saving);
    }

    /// <summary>Abandons the job.</summary>
    public void Dispose()
    {
        _abandon.Cancel();
        Job.ContinueWith(
            ended =>
            {
                _abandon.Dispose();
                return ended.Exception; // Nobody else observes it.
            },
            CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    /// <summary>While there are some, it looks more often, so that the report ends soon after their deletion.</summary>
    private void CountClearBases(ChainName own)
    {
        _clearBases = _archive.ListClearBases(_archive.ListAllBases().Where(name => name.Chain != own)).Count;
        _count.Set(_clearBases > 0 ? TimeSpan.FromMinutes(1) : ArchiveRetention.Interval);
    }

    private void StoreDigest(DigestName name, List<SegmentWrites> segments)
    {
        try
        {
            LogDigest.Store(_archive, name, segments, _abandon.Token);
        }
        catch (IOException)
        {
            // Readers download those segments instead. The next segment reports an object store that fails.
        }
    }

    /// <summary>Its failure holds up neither segments nor bases.</summary>
    private void Keep(PeriodicPoints points, KeepRule rule, BaseName newest, BaseManifest manifest)
    {
        try
        {
            if (points.Tend(rule, newest, manifest) is { KeptAs: { } name })
            {
                MemberLog.ArchivePointKept(_logger, name, manifest.Point.Revision);
            }

            _keepFailure = null;
            _keep.Set(ArchiveRetention.Interval);
        }
        catch (IOException failure)
        {
            MemberLog.ArchivePointNotKept(_logger, failure.Message);
            _keepFailure = $"a point of --backup-keep was not stored: {failure.Message}";
            _keep.Set(KeepRetryDelay);
        }
    }

    private bool OnBaseSaved((BaseName Name, BaseManifest Manifest) saved)
    {
        var gap = Chain.Base is null ? Chain.Gap : null;
        _inspector.OnBaseSaved(Chain);
        Chain.Base = saved;
        _areMembersNoted = false;
        _retention.Set(TimeSpan.Zero);
        _keep.Set(TimeSpan.Zero);
        if (gap is var (from, reason))
        {
            MemberLog.ArchiveGap(_logger, $"{from}", $"{saved.Manifest.Point}", reason);
        }

        return gap is not null;
    }

    /// <summary>An idle cluster renews its base too, so that no object has to stay readable for much longer than the retention.</summary>
    private bool IsBaseDue(long nowMs) => Chain.Base is not var (name, manifest)
        || _inspector.IsRepairDue(Chain)
        || nowMs - name.TakenMs >= Math.Max(_options.RetentionOrDefault.TotalMilliseconds, _options.CheckInterval.TotalMilliseconds)
        || (Chain.Head.Last.Id.Index > name.Index
            && (Chain.Head.Segments - manifest.Head.Segments >= _options.SegmentsPerBase
                || Chain.Head.LogBytes - manifest.Head.LogBytes >= Math.Max(LogBytesPerBaseMin, manifest.Bytes)
                || (KeepRule.DayOf(nowMs) != KeepRule.DayOf(name.TakenMs) && ReadKeepRule().KeepsAny)
                || Math.Abs(nowMs - name.TakenMs)
                    >= Math.Min(BaseAgeMax.TotalMilliseconds, _options.RetentionOrDefault.TotalMilliseconds / 2)));
}
