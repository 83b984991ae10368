using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Scheduling;
using Netcd.Server.Storage;

namespace Netcd.Server.Repair;

/// <summary>Reads the member's files slowly in the background, so that damage in cold data is found while other copies exist.</summary>
/// <remarks>The driver's ticks start one small job at a time. The public members are thread-safe.</remarks>
public sealed class Scrubber
{
    private const long BytesPerSecondMax = 10 << 20;
    private const int DamageMax = 64;

    /// <summary>The first pass after a start, and one after a failure, waits for at least this part of the interval.</summary>
    private const int IntervalParts = 24;

    /// <summary>The check of what a start has skipped waits for so many election timeouts, in which the member catches up.</summary>
    private const int CheckDelayTimeouts = 10;

    /// <summary>Each job costs a thread, so a short heartbeat interval starts no more of them.</summary>
    private static readonly TimeSpan JobInterval = TimeSpan.FromMilliseconds(95);

    private readonly DataDirectory _directory;
    private readonly DamageReports _reports;
    private readonly BackgroundPacer _pacer;
    private readonly MemberOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly BackgroundJob _job;
    private readonly List<Damage> _found = [];
    private readonly Lock _gate = new();
    private ScrubStatus _status;
    private bool _isRequested;
    private bool _isUrgent; // Somebody waits for this pass.
    private IEnumerator<long>? _pass;
    private long _jobStart;
    private long _endedAt;
    private long _waitStart;
    private TimeSpan? _wait;
    private volatile bool _isStopped;

    internal Scrubber(
        MemberId id, DataDirectory directory, DamageReports reports, BackgroundPacer pacer, MemberOptions options, TimeProvider time,
        ILogger logger)
    {
        _directory = directory;
        _reports = reports;
        _pacer = pacer;
        _options = options;
        _time = time;
        _logger = logger;
        _job = new BackgroundJob("the scrub", JobFailure.StopsMember, time, logger);
        _endedAt = time.GetTimestamp();
        _status = new ScrubStatus(IsRunning: false, ReadBytes: 0, directory.Markers.ReadScrubEnd());

        // Without the saved index, a start has just read everything. The ID keeps the members' first passes apart.
        HasUncheckedData = directory.SavedIndex.LoadedRecords > 0;
        var part = options.ScrubInterval / IntervalParts;
        var left = options.ScrubInterval - (time.GetUtcNow() - _status.LastEnd);
        var due = left > part && left <= options.ScrubInterval ? left : part * (1 + (id.Value % 60 / 60.0));
        Wait(HasUncheckedData ? CheckDelayTimeouts * options.ElectionTimeout : due);
    }

    public ScrubStatus Status
    {
        get
        {
            using var scope = _gate.EnterScope();
            return _isRequested ? _status with { IsRunning = true } : _status;
        }
    }

    /// <summary>Whether the last pass has failed, or none has ended for two intervals and an hour of this process.</summary>
    public bool IsOverdue => Status.Failure is not null
        || _time.GetElapsedTime(Volatile.Read(ref _endedAt)) > (2 * _options.ScrubInterval) + TimeSpan.FromHours(1);

    /// <summary>Whether the start has skipped parts of <c>db</c>, and no pass has ended since.</summary>
    internal bool HasUncheckedData
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>Asks for a pass. One that is running begins again, since it may be past what the caller suspects.</summary>
    public void Request()
    {
        using var scope = _gate.EnterScope();
        _isRequested = true;
    }

    /// <summary>Driver thread.</summary>
    internal void Tick()
    {
        if (!_job.CanStart())
        {
            return;
        }

        lock (_gate)
        {
            if (_isRequested || (_pass is null && _time.GetElapsedTime(_waitStart) >= _wait))
            {
                _isUrgent = _isRequested;
                _isRequested = false;
                _status = _status with { IsRunning = true, ReadBytes = 0 };
                _found.Clear();
                _reports.ClearQueue();
                _pass?.Dispose();
                _pass = Steps().GetEnumerator();
            }
        }

        if (_pass is { } pass && _time.GetElapsedTime(_jobStart) >= JobInterval)
        {
            var bytesMax = BeginStep();
            _job.Start(() => _options.Threads.Run(() => RunJob(pass, bytesMax)));
        }
    }

    /// <summary>Call it before the directory is closed.</summary>
    internal void Stop()
    {
        _isStopped = true;
        _ = _job.Completion.ContinueWith(
            _ => _pass?.Dispose(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    private long BeginStep()
    {
        long? behindSince = _status.ReadBytes > 0 ? _jobStart : null;
        var tickSeconds = Math.Max(_options.HeartbeatInterval.TotalSeconds, JobInterval.TotalSeconds);
        var lateSeconds = behindSince is null ? 0 : Math.Min(_time.GetElapsedTime(_jobStart).TotalSeconds, 1);
        var bytesMax = (long)(BytesPerSecondMax * Math.Max(tickSeconds, lateSeconds));
        _jobStart = _time.GetTimestamp();
        return _isUrgent ? bytesMax : _pacer.BeginStep(behindSince, bytesMax);
    }

    /// <summary>Defers the call, which may wait for the disk, from the driver to the first job.</summary>
    private IEnumerable<long> Steps()
    {
        foreach (var bytes in _directory.Scrub(Report))
        {
            yield return bytes;
        }
    }

    private void RunJob(IEnumerator<long> pass, long bytesMax)
    {
        try
        {
            for (var bytes = 0L; bytes < bytesMax && !_isStopped; bytes += pass.Current)
            {
                if (!pass.MoveNext())
                {
                    Finish();
                    return;
                }

                Update(status => status with { ReadBytes = status.ReadBytes + pass.Current });
            }
        }
        catch (IOException failure)
        {
            if (!_isStopped)
            {
                MemberLog.ScrubFailed(_logger, failure.Message);
                End(_status with { Failure = failure.Message }, _options.ScrubInterval / IntervalParts);
            }
        }
    }

    private void Report(Damage damage)
    {
        if (_isStopped || _found.Exists(known => known.File == damage.File && known.Offset == damage.Offset))
        {
            return;
        }

        if (_found.Count < DamageMax)
        {
            _found.Add(_reports.WithKeys(damage));
        }

        if (damage.Revisions is null)
        {
            _reports.Report(damage);
        }
        else
        {
            _reports.Enqueue(damage);
        }
    }

    private void Finish()
    {
        if (_isStopped)
        {
            return;
        }

        HasUncheckedData = false;
        var now = _time.GetUtcNow();
        _directory.Markers.SetScrubEnd(now);
        Volatile.Write(ref _endedAt, _time.GetTimestamp());
        MemberLog.ScrubEnded(_logger, _status.ReadBytes, _found.Count);
        End(_status with { LastEnd = now, Failure = null }, _options.ScrubInterval);
    }

    private void End(ScrubStatus status, TimeSpan? wait)
    {
        _pass?.Dispose();
        _pass = null;
        Wait(wait);
        Update(_ => status with { IsRunning = false, Damage = [.. _found] });
    }

    private void Wait(TimeSpan? wait)
    {
        _waitStart = _time.GetTimestamp();
        _wait = wait;
    }

    private void Update(Func<ScrubStatus, ScrubStatus> change)
    {
        using var scope = _gate.EnterScope();
        _status = change(_status);
    }
}
