namespace Netcd.Server.Admission;

/// <summary>
/// Caches password digests, and zeroes each within a minute after it expires or its user is changed or deleted. Thread-safe. Idle while
/// empty.
/// </summary>
#pragma warning disable CA1001 // The timer is stopped, and can be collected, once the cache is empty.
internal sealed class PasswordDigestCache
#pragma warning restore CA1001
{
    /// <summary>How long a digest is valid. After that, the password is verified with bcrypt again.</summary>
    public static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan SweepInterval = TimeSpan.FromMinutes(1);

    private readonly IUserDirectory _records;
    private readonly TimeProvider _time;
    private readonly ITimer _sweeper;
    private readonly Lock _gate = new();
    private readonly Dictionary<UserRecord, byte[]> _names = [];

    public PasswordDigestCache(IUserDirectory records, TimeProvider time)
    {
        _records = records;
        _time = time;
        _sweeper = time.CreateTimer(_ => Sweep(), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Caches the digest of a password that was just verified for this version of a user.</summary>
    public void Add(UserRecord record, byte[] name, ReadOnlySpan<byte> digest)
    {
        record.CacheDigest(digest, _time.GetTimestamp());
        lock (_gate)
        {
            if (_names.Count == 0)
            {
                ScheduleSweep();
            }

            _names[record] = name;
        }
    }

    private void Sweep()
    {
        lock (_gate)
        {
            var now = _time.GetTimestamp();
            foreach (var (record, name) in _names)
            {
                if (_records.PeekUser(name) != record || record.IsOlderThan(AgeMax, _time, now))
                {
                    record.ClearDigest();
                    _names.Remove(record); // Dictionary allows removal during enumeration.
                }
            }

            if (_names.Count > 0)
            {
                ScheduleSweep();
            }
        }
    }

    private void ScheduleSweep() => _sweeper.Change(SweepInterval, Timeout.InfiniteTimeSpan);
}
