using System.Collections.Concurrent;
using Netcd.TestKit.Histories;

namespace Netcd.EndToEnd.Tests.Chaos.Load.V3;

/// <summary>Tracks the lease deadlines that clients were promised, and the values attached to each lease. Thread-safe.</summary>
internal sealed class LeaseDeadlineTracker
{
    public const int MaxTtlSeconds = 5;

    private static readonly TimeSpan MaxTtl = TimeSpan.FromSeconds(MaxTtlSeconds);

    private readonly ConcurrentDictionary<long, long> _deadlines = new(); // In microseconds since the start.
    private readonly ConcurrentDictionary<string, long> _leaseByValue = new(StringComparer.Ordinal); // Each put has a unique value.

    /// <summary>Records a granted or renewed TTL, counted from when the request was sent.</summary>
    public void Add(long lease, long sentAt, ulong seconds)
    {
        var deadline = sentAt + (long)TimeSpan.FromSeconds(seconds).TotalMicroseconds;
        _deadlines.AddOrUpdate(lease, deadline, (_, known) => Math.Max(known, deadline));
    }

    /// <summary>Returns the time until which a lease is guaranteed to live, allowing for a leader's clock that runs 2% fast.</summary>
    public long GuaranteedUntil(long lease) => _deadlines[lease] - (long)(MaxTtl.TotalMicroseconds / 50);

    public void Attach(string value, long lease) => _leaseByValue[value] = lease;

    /// <summary>Sets the TTL of a put with a lease to the time that the lease had left. Returns other operations unchanged.</summary>
    public Operation WithLeaseTtl(Operation put) => put.Value is { } value && _leaseByValue.TryGetValue(value, out var lease)
        ? put with { Ttl = TimeSpan.FromMicroseconds(_deadlines[lease] - put.InvokedAt) }
        : put;
}
