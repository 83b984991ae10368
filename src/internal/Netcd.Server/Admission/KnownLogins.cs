using System.Collections.Concurrent;

namespace Netcd.Server.Admission;

/// <summary>
/// A cache of the users and origins of recent logins. It is bounded in size and age and holds no secrets, so it can outlive a change to
/// the user or password. Thread-safe.
/// </summary>
/// <remarks>
/// It has two generations, and logins go into the current one. When that is full or old, it replaces the previous one. A user who keeps
/// logging in thus stays known.
/// </remarks>
internal sealed class KnownLogins(TimeProvider time)
{
    /// <summary>The maximum number of user and origin pairs in one generation.</summary>
    internal const int GenerationSize = 8192;

    /// <summary>How long a generation stays current. An inactive user thus stays known for one to two days.</summary>
    internal static readonly TimeSpan GenerationAge = TimeSpan.FromDays(1);

    private readonly Lock _gate = new();
    private volatile Generation _previous = new(time.GetTimestamp());
    private volatile Generation _current = new(time.GetTimestamp());

    /// <summary>Records a successful login. Costs one lookup if it is already known.</summary>
    /// <param name="user">The user's name.</param>
    /// <param name="origin">The client's origin.</param>
    /// <param name="now">The time provider's timestamp.</param>
    public void Record(string user, ClientKey origin, long now)
    {
        var current = _current;
        if (!current.Pairs.ContainsKey((user, origin)) || IsOld(current, now))
        {
            Add((user, origin), now);
        }
    }

    /// <summary>Whether this user has recently logged in from this origin.</summary>
    public bool Contains(string user, ClientKey origin) => IsIn(_current, (user, origin)) || IsIn(_previous, (user, origin));

    private bool IsIn(Generation generation, (string User, ClientKey Origin) pair) =>
        time.GetElapsedTime(generation.Since) <= 2 * GenerationAge && generation.Pairs.ContainsKey(pair);

    private bool IsOld(Generation generation, long now) => time.GetElapsedTime(generation.Since, now) > GenerationAge;

    private void Add((string User, ClientKey Origin) pair, long now)
    {
        lock (_gate)
        {
            if (IsOld(_current, now) || _current.Pairs.Count >= GenerationSize)
            {
                _previous = _current;
                _current = new Generation(now);
            }

            _current.Pairs.TryAdd(pair, true);
        }
    }

    private sealed record Generation(long Since)
    {
        public ConcurrentDictionary<(string User, ClientKey Origin), bool> Pairs { get; } = new();
    }
}
