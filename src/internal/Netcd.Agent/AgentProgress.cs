using Microsoft.Extensions.Logging;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;

namespace Netcd.Agent;

/// <summary>How far an agent's backup is. It ages by itself, so a step that hangs cannot keep the backup current. Thread-safe.</summary>
internal sealed class AgentProgress(TimeProvider time, ILogger logger)
{
    public static readonly TimeSpan CurrentFor = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Deadline _log = new(time);
    private readonly long _startedAt = time.GetTimestamp();
    private AgentStatus _status = new(new ArchiveStatus(IsWriter: true, LastWrite: null, BehindSince: null, Gaps: 0));
    private long? _confirmedAt;
    private long? _failingSince;
    private string? _failure;
    private string? _cause; // The last failure that was no mere pause.
    private string? _announced;
    private long _readRevision;
    private bool _isDisproved;

    /// <summary>For how long each attempt has failed; zero while the agent works.</summary>
    public TimeSpan FailingFor
    {
        get
        {
            using var scope = _gate.EnterScope();
            return _failingSince is { } since ? time.GetElapsedTime(since) : TimeSpan.Zero;
        }
    }

    /// <summary>Returns the reason for an operator. Only a bug needs its stack.</summary>
    public static string Describe(Exception failure) => failure switch
    {
        OutOfMemoryException => "the agent has run out of memory. Give it more: it keeps an index of etcd's keys and old revisions.",
        IOException or UnauthorizedAccessException => failure.Message,
        _ => failure.ToString(),
    };

    public AgentStatus Read()
    {
        using var scope = _gate.EnterScope();
        var age = time.GetElapsedTime(_confirmedAt ?? _startedAt);
        var problem = !_status.Archive.IsWriter ? "another agent writes the backup"
            : _confirmedAt is null ? _failure ?? "the agent has not caught up since its start"
            : _isDisproved ? _failure ?? "the backup needs a new base"
            : _status.Archive.NeedsBase ? $"the backup needs a new base: {_status.Archive.Damage}"
            : age > CurrentFor ? $"the backup was last confirmed {(long)age.TotalSeconds} s ago{(_failure is null ? "" : ": ")}{_failure}"
            : null;
        var lag = problem is null && _readRevision <= _status.Revision ? TimeSpan.Zero : age;
        var lastWriteAge = time.GetUtcNow() - _status.Archive.LastWrite;
        var failure = _status.SnapshotFailure ?? _status.Archive.SnapshotFailure;
        var archive = _status.Archive with { Lag = lag, LastWriteAge = lastWriteAge, SnapshotFailure = failure };
        return _status with { Problem = problem, Archive = archive };
    }

    public void Update(Func<AgentStatus, AgentStatus> change)
    {
        using var scope = _gate.EnterScope();
        _status = change(_status);
    }

    public void UpdateArchive(Func<ArchiveStatus, ArchiveStatus> change) =>
        Update(status => status with { Archive = change(status.Archive) });

    public void OnRead(long revision)
    {
        using var scope = _gate.EnterScope();
        _readRevision = revision;
    }

    /// <summary>Records that a point can be restored, and that it has all that a read has seen.</summary>
    public void OnSaved(ChainName chain, ArchivePoint last, Confirmation read)
    {
        using var scope = _gate.EnterScope();
        var lastWrite = last.Revision == _status.Revision ? _status.Archive.LastWrite : last.Time;
        _status = _status with { Revision = last.Revision, Archive = _status.Archive with { LastWrite = lastWrite } };
        _confirmedAt = read.StartedAt;
        _isDisproved = false;
        if (time.GetElapsedTime(read.StartedAt) > CurrentFor)
        {
            return;
        }

        if (_failure is not null || _announced != chain.TimelineId)
        {
            AgentLog.AgentCurrent(logger, last.Revision, chain.TimelineId);
        }

        _announced = chain.TimelineId;
        ForgetFailure();
    }

    /// <summary>Records that the backup lacks etcd's data, whatever a read has confirmed before.</summary>
    public void OnDisproved()
    {
        using var scope = _gate.EnterScope();
        _isDisproved = true;
    }

    /// <summary>Returns whether that is news.</summary>
    public bool SetWriter(bool isWriter)
    {
        using var scope = _gate.EnterScope();
        var isNews = _status.Archive.IsWriter != isWriter;
        _status = _status with { Archive = _status.Archive with { IsWriter = isWriter } };
        if (isNews || !isWriter)
        {
            _announced = null;
            ForgetFailure();
        }

        return isNews;
    }

    /// <summary>The loss of one member is only a warning, since the next may serve at once.</summary>
    public void OnFailed(Exception failure)
    {
        using var scope = _gate.EnterScope();
        var isFirst = _failingSince is null;
        _failingSince ??= time.GetTimestamp();
        var isPause = failure is SnapshotPauseException;
        _failure = isPause && _cause is not null ? $"{_cause.TrimEnd('.')}. Now {failure.Message}" : Describe(failure);
        _cause = isPause ? _cause : _failure;
        if (isFirst && failure is EtcdException)
        {
            AgentLog.AgentLeavesMember(logger, _failure);
            _log.Set(CurrentFor);
        }
        else if (_log.IsDue)
        {
            AgentLog.AgentFailed(logger, _failure);
            _log.Set(LogInterval);
        }
    }

    private void ForgetFailure()
    {
        (_failure, _cause) = (null, null);
        _failingSince = null;
        _log.Set(TimeSpan.Zero);
    }
}

/// <summary>What an agent reports in its health check and its metrics.</summary>
/// <param name="Archive">What a member reports too.</param>
public sealed record AgentStatus(ArchiveStatus Archive)
{
    /// <summary>Why the backup is not known to be current; null if it is.</summary>
    public string? Problem { get; init; }

    /// <summary>The newest revision that is known to be restorable; 0 for none.</summary>
    public long Revision { get; init; }

    /// <summary>How often the backup has differed from etcd since the agent's start.</summary>
    public long Differences { get; init; }

    /// <summary>The Unix time of the last snapshot whose users and roles the backup has; 0 if unknown.</summary>
    public long LastSnapshotMs { get; init; }

    /// <summary>The Unix time at which those were last known to be etcd's.</summary>
    public long UsersMs { get; init; }

    /// <inheritdoc cref="Heartbeat.LacksV2Keys"/>
    public bool LacksV2Keys { get; init; }

    /// <summary>Why the last snapshot for a check has failed; null if it has not.</summary>
    internal string? SnapshotFailure { get; init; }
}

/// <summary>The agent needs a snapshot, and may not take one yet.</summary>
internal sealed class SnapshotPauseException(TimeSpan pause)
    : IOException($"the agent needs another snapshot, and waits {Math.Ceiling(pause.TotalSeconds)} s to spare etcd.");
