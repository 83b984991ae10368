namespace Netcd.Server.Admission;

/// <summary>What the requests of one <see cref="LimitRule"/> have used. A refusal is returned as its message. Thread-safe.</summary>
/// <remarks>Each rate is a token bucket that holds one second. That of bytes may go into debt, so no single request is too large.</remarks>
internal sealed class LimitAccount(LimitRule rule, ClientLimits limits)
{
    /// <summary>More leases than this are checked for their end only once a second.</summary>
    private const int AlwaysCheckedLeasesMax = 1024;

    private readonly Lock _gate = new();
    private readonly HashSet<long> _leases = []; // Granted under a limit. Some may have ended.
    private volatile LimitRule _rule = rule;
    private long _drainedAt = limits.Time.GetTimestamp();
    private double _usedRequests;
    private double _usedBytes;
    private int _watches;
    private int _grants; // In flight.
    private long? _leasesCheckedAt;
    private long? _loggedAt;

    public LimitRule Rule => _rule;

    /// <summary>Takes the new limits, and forgives the debt: it arose under others, and could now take hours to pay.</summary>
    public LimitAccount Update(LimitRule changed)
    {
        lock (_gate)
        {
            (_rule, _usedRequests, _usedBytes) = (changed, 0, 0);
            return this;
        }
    }

    public string? AdmitRequest(TrackedClient client, long bytes)
    {
        lock (_gate)
        {
            Drain();
            LimitKind? exceeded = _usedRequests + 1 > Rule.LimitOf(LimitKind.Requests) ? LimitKind.Requests
                : _usedBytes >= Rule.LimitOf(LimitKind.Bytes) ? LimitKind.Bytes
                : null;
            if (exceeded is { } kind)
            {
                return Exceed(kind, client);
            }

            (_usedRequests, _usedBytes) = (_usedRequests + 1, _usedBytes + bytes);
            return null;
        }
    }

    public void ChargeBytes(long bytes)
    {
        lock (_gate)
        {
            Drain();
            var wouldBeRefused = limits.OnlyLogs && _usedBytes >= Rule.LimitOf(LimitKind.Bytes);
            _usedBytes += wouldBeRefused ? 0 : bytes;
        }
    }

    public string? AdmitWatch(TrackedClient client)
    {
        lock (_gate)
        {
            var refusal = _watches >= Rule.LimitOf(LimitKind.Watches) ? Exceed(LimitKind.Watches, client) : null;
            _watches += refusal is null ? 1 : 0;
            return refusal;
        }
    }

    public void EndWatch()
    {
        lock (_gate)
        {
            _watches--;
        }
    }

    public string? AdmitGrant(TrackedClient client, Predicate<long> exists)
    {
        lock (_gate)
        {
            var limit = Rule.LimitOf(LimitKind.Leases);
            if (_leases.Count + _grants >= limit
                && (_leases.Count <= AlwaysCheckedLeasesMax || TryRestart(ref _leasesCheckedAt, TimeSpan.FromSeconds(1))))
            {
                _leases.RemoveWhere(lease => !exists(lease));
            }

            var refusal = _leases.Count + _grants >= limit ? Exceed(LimitKind.Leases, client) : null;
            _grants += refusal is null ? 1 : 0;
            return refusal;
        }
    }

    public void EndGrant(long lease)
    {
        lock (_gate)
        {
            _grants--;
            if (Rule.LimitOf(LimitKind.Leases) is not null)
            {
                _leases.Add(lease);
            }
        }
    }

    private void Drain()
    {
        var now = limits.Time.GetTimestamp();
        var seconds = limits.Time.GetElapsedTime(_drainedAt, now).TotalSeconds;
        _drainedAt = now;
        _usedRequests = Math.Max(_usedRequests - (seconds * Rule.LimitOf(LimitKind.Requests)) ?? 0, 0);
        _usedBytes = Math.Max(_usedBytes - (seconds * Rule.LimitOf(LimitKind.Bytes)) ?? 0, 0);
    }

    private string? Exceed(LimitKind kind, TrackedClient client) =>
        limits.Exceed(Rule, kind, client, shouldLog: TryRestart(ref _loggedAt, ClientLimits.LogInterval));

    /// <summary>Returns whether an interval has passed, and starts the next if so.</summary>
    private bool TryRestart(ref long? startedAt, TimeSpan interval)
    {
        if (startedAt is { } start && limits.Time.GetElapsedTime(start) < interval)
        {
            return false;
        }

        startedAt = limits.Time.GetTimestamp();
        return true;
    }
}
