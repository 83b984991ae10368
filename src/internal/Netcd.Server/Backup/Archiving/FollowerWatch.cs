using Microsoft.Extensions.Logging;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Backup.Archiving;

/// <summary>While another member writes, this learns the tag, checks that it could take over, and uploads what that lacks.</summary>
/// <remarks>It looks soon after each election and after the term's first write, and then ever more rarely.</remarks>
internal sealed class FollowerWatch(
    ArchiveOptions options, AppliedTail tail, WriterChoice choice, ClusterTimeline timeline, ChainFinder finder, ClaimJudge judge,
    Action probe, IMemberThreads threads, TimeProvider time, ILogger logger, CancellationToken stopping)
{
    private static readonly TimeSpan LookPauseMax = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(10);

    /// <summary>A bucket with versioning keeps every probe for a while.</summary>
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromDays(1);

    private readonly Deadline _ask = new(time);
    private readonly Deadline _look = new(time);
    private readonly Deadline _bridge = new(time);
    private readonly Deadline _probe = new(time);
    private readonly Deadline _log = new(time);
    private (ulong Term, bool HasWrite) _election;
    private TimeSpan _lookPause;
    private bool _isBridged;
    private uint _writer;
    private uint _seenWriter;
    private long? _unseenSince;

    /// <summary>Whether the writer's objects do not appear in what this member's <c>--backup-url</c> names.</summary>
    public bool IsApart { get; private set; }

    /// <summary>Whether the last look at the bucket, or an upload since, has failed.</summary>
    public bool IsUnreachable { get; private set; }

    /// <summary>The time that a new writer gets to go on by itself.</summary>
    private TimeSpan BridgeDelay => 1.5 * options.UploadInterval;

    public async Task StepAsync()
    {
        var election = (choice.Term, HasWrite: tail.Last?.Entry.Term == choice.Term);
        if (election != _election)
        {
            _election = election;
            _isBridged = false;
            _bridge.Set(BridgeDelay);
            _lookPause = options.UploadInterval;
            _look.Set(_lookPause);
        }

        try
        {
            if (_ask.IsDue)
            {
                _ask.Set(timeline.Tag is null ? options.UploadInterval / 4 : options.CheckInterval);
                var survey = await timeline.AskPeersAsync();
                _writer = survey.Writer;
                tail.DropSaved(_seenWriter == _writer ? survey.SavedIndex : 0); // The writer may use another bucket.
            }

            if (_look.IsDue)
            {
                _lookPause = 2 * _lookPause < LookPauseMax ? 2 * _lookPause : LookPauseMax;
                _look.Set(_lookPause);
                await LookAsync();
                await ProbeAsync();
                IsUnreachable = false;
            }

            if (!_isBridged && _bridge.IsDue && judge.OwnIndex is not null && choice.MayUpload)
            {
                _bridge.Set(BridgeDelay);
                await BridgeAsync();
                _isBridged = timeline.Tag is not null;
            }
        }
        catch (IOException failure)
        {
            IsUnreachable = true;
            _look.Set(options.CheckInterval);
            if (_log.IsDue && !stopping.IsCancellationRequested)
            {
                _log.Set(LogInterval);
                MemberLog.ArchiveUnreachable(logger, $"{failure.Message.TrimEnd('.')}.");
            }
        }
    }

    private async Task LookAsync()
    {
        if (timeline.Tag is not { } tag)
        {
            await finder.AdoptAsync();
            return;
        }

        var writer = _writer;
        var claims = await judge.ListAsync(tag.History);
        if (writer == 0)
        {
            return;
        }

        if (claims.Exists(claim => claim.Writer == writer))
        {
            _seenWriter = writer;
            _unseenSince = null;
            IsApart = false;
            return;
        }

        // A bucket that was emptied lacks the claim too, until the writer notices.
        _unseenSince ??= time.GetTimestamp();
        _look.Set(options.CheckInterval);
        if (!IsApart && time.GetElapsedTime(_unseenSince.Value) >= 2 * options.CheckInterval)
        {
            IsApart = true;
            MemberLog.ArchiveNotShared(logger);
        }
    }

    /// <summary>Credentials may allow only reads. The first probe comes after the bridge, for which a new leader waits.</summary>
    private async Task ProbeAsync()
    {
        if (IsUnreachable ? choice.MayUpload : _isBridged && _probe.IsDue)
        {
            await threads.Run(probe);
            _probe.Set(ProbeInterval);
        }
    }

    /// <summary>A new leader lacks the writes before a snapshot that it has just received, so the others upload those.</summary>
    private async Task BridgeAsync()
    {
        if (tail.Last is not { } last || await finder.FindContinuableAsync() is not { } chain
            || chain.From.Id.Term >= choice.Term || chain.From.Index >= last.Entry.Index
            || await judge.ClaimAsync(chain, mayDecide: false) is not { } writer)
        {
            return;
        }

        if (writer.IsOnTrial)
        {
            // The leader was on trial too. If it has gone on since, its segments have the more exact times.
            await Task.Delay(options.TrialTime, time, stopping);
            if ((await finder.FindContinuableAsync())?.From.Index >= last.Entry.Index
                || !await judge.JudgeAsync(await judge.ListAsync(writer.Claim.History), mayDecide: false, writer.Claim))
            {
                return;
            }

            writer.IsOnTrial = false;
        }

        while (chain.Head.Last.Id.Index < last.Entry.Index && tail.ReadSegmentAfter(chain.Head.Last.Id.Index) is [_, ..] entries)
        {
            await threads.Run(() => writer.Append(entries));
        }
    }
}
