using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Membership;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Transport;

namespace Netcd.Server.Driver;

/// <summary>Hands the leadership over when a quorum of followers saves the same entries much faster than the leader.</summary>
/// <remarks>
/// The driver times its saves, and the peer threads time the acknowledgements, since the driver sees them only after its own save. If a
/// save does not return, a timer tells a follower to campaign. That touches no Raft state: any member may campaign at any time.
/// </remarks>
internal sealed class SlowDiskHandover : IDisposable
{
    /// <summary>How many times faster the followers must be.</summary>
    private const int Factor = 4;

    private const int SlowSavesMin = 3;

    /// <summary>The election timeouts between two handovers of one member, in case that the leadership is what makes a disk slow.</summary>
    private const int PauseTimeouts = 60;

    private static readonly TimeSpan ReportedFor = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan TimerStep = TimeSpan.FromMilliseconds(1);

    private readonly MemberId _self;
    private readonly MemberOptions _options;
    private readonly Dialect _dialect;
    private readonly IPeerTransport _peers;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly long _origin;
    private readonly ITimer _stallTimer;
    private readonly Lock _gate = new();
    private readonly List<MemberId> _acknowledged = []; // The voters that have the current save's entries, the fastest first.
    private volatile bool _hasSave; // Whether the next fields describe a save that is not judged yet.
    private Configuration _members = Configuration.Empty;
    private ulong _term;
    private ulong _index;
    private TimeSpan _beganAt;
    private TimeSpan _endedAt;
    private TimeSpan? _quorumTook;
    private bool _isTimerSet;
    private int _slowSaves; // Consecutive ones, in this term.
    private TimeSpan _slowSince;
    private TimeSpan? _handedOverAt;

    public SlowDiskHandover(MemberId self, MemberOptions options, Dialect dialect, IPeerTransport peers, TimeProvider time, ILogger logger)
    {
        (_self, _options, _dialect, _peers, _time, _logger) = (self, options, dialect, peers, time, logger);
        _origin = time.GetTimestamp();
        _stallTimer = time.CreateTimer(_ => OnTimer(), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Whether this member has recently handed over because of its disk. Any thread.</summary>
    public bool IsDiskSlow
    {
        get
        {
            lock (_gate)
            {
                return Now - _handedOverAt < ReportedFor;
            }
        }
    }

    private TimeSpan Now => _time.GetElapsedTime(_origin);

    private bool IsPaused => Now - _handedOverAt < PauseTimeouts * _options.ElectionTimeout;

    /// <summary>Call it before entries up to the last index are sent and saved. Driver thread.</summary>
    public void BeginSave(RaftNode node)
    {
        // With fewer voters, every quorum needs this disk.
        if (node.Role != RaftRole.Leader || node.Configuration.Voters.Count < 3)
        {
            return;
        }

        lock (_gate)
        {
            _slowSaves = _term == node.Term ? _slowSaves : 0;
            (_members, _term, _index) = (node.Configuration, node.Term, node.Last.Index);
            (_beganAt, _endedAt, _quorumTook) = (Now + _options.Threads.DiskTime, TimeSpan.MaxValue, null);
            _acknowledged.Clear();
            _hasSave = true;
        }
    }

    /// <summary>Call it when a save has returned. Driver thread.</summary>
    public void EndSave()
    {
        if (_hasSave)
        {
            lock (_gate)
            {
                _endedAt = _endedAt == TimeSpan.MaxValue ? Now + _options.Threads.DiskTime : _endedAt;
            }
        }
    }

    /// <summary>Times a message as it arrives. Any thread.</summary>
    public void OnReceived(Message message)
    {
        if (!_hasSave || message is not { Type: MessageType.AppendResponse, Reject: false })
        {
            return;
        }

        lock (_gate)
        {
            if (message.Term != _term || message.Previous.Index < _index || _quorumTook is not null
                || !_members.IsVoter(message.From) || _acknowledged.Contains(message.From))
            {
                return;
            }

            _acknowledged.Add(message.From);
            if (_acknowledged.Count == _members.Quorum)
            {
                _quorumTook = Now - _beganAt;
                if (!_isTimerSet)
                {
                    CheckStall();
                }
            }
        }
    }

    /// <summary>Judges the last save, and transfers the leadership if all were slow for an election timeout. Driver thread.</summary>
    /// <remarks>Call it after the messages and before the proposals, when the followers have the whole log.</remarks>
    public void Observe(RaftNode node)
    {
        if (!_hasSave)
        {
            return;
        }

        lock (_gate)
        {
            _hasSave = false;
            var took = _endedAt - _beganAt;
            if (node.Term != _term || _quorumTook is not { } quorumTook || took < _options.HeartbeatInterval / 2
                || took < Factor * quorumTook)
            {
                _slowSaves = 0;
                return;
            }

            _slowSince = _slowSaves++ == 0 ? _beganAt : _slowSince;
            if (_slowSaves >= SlowSavesMin && _endedAt - _slowSince >= _options.ElectionTimeout && !IsPaused
                && !node.IsTransferringLeadership && _acknowledged.Find(node.CanTransferTo) is var successor && successor != MemberId.None)
            {
                RecordHandover(successor, took, quorumTook);
                node.TransferLeadership(successor);
            }
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _hasSave = false;
            _stallTimer.Dispose();
        }
    }

    private void OnTimer()
    {
        lock (_gate)
        {
            _isTimerSet = false;
            CheckStall();
        }
    }

    /// <summary>Hands over if the save has stalled, or sets the timer for when it will have. etcd 2.3 knows no handover.</summary>
    private void CheckStall()
    {
        var now = Now;
        if (!_hasSave || now >= _endedAt || _quorumTook is not { } quorumTook || _dialect != Dialect.Etcd34 || IsPaused)
        {
            return;
        }

        var left = _beganAt + TimeSpan.FromTicks(Math.Max(_options.ElectionTimeout.Ticks / 2, Factor * quorumTook.Ticks)) - now;
        if (left > TimeSpan.Zero)
        {
            _isTimerSet = true;
            _stallTimer.Change(left + TimerStep, Timeout.InfiniteTimeSpan);
            return;
        }

        // The successor has the whole log: the driver has appended nothing since.
        _peers.Send([new Message { Type = MessageType.TimeoutNow, From = _self, To = _acknowledged[0], Term = _term }]);
        RecordHandover(_acknowledged[0], now - _beganAt, quorumTook);
    }

    private void RecordHandover(MemberId successor, TimeSpan took, TimeSpan quorumTook)
    {
        (_handedOverAt, _slowSaves) = (Now, 0);
        MemberLog.SlowDisk(_logger, (long)took.TotalMilliseconds, (long)quorumTook.TotalMilliseconds, successor);
    }
}
