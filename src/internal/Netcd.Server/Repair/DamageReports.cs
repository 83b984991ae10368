using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Mvcc;
using Netcd.Server.Logging;
using Netcd.Server.State;

namespace Netcd.Server.Repair;

/// <summary>Collects the damage that a running member finds in its files: by reads, commits, snapshots and the scrub.</summary>
/// <remarks>Thread-safe.</remarks>
public sealed class DamageReports
{
    /// <summary>Beyond this many places, damage is neither listed nor announced until some is forgotten.</summary>
    private const int PlacesMax = 64;

    /// <summary>So many further leaves wait for their repair. The next scrub finds the rest.</summary>
    private const int QueuedMax = 16_384;

    private readonly MvccStore _store;
    private readonly ILogger _logger;
    private readonly Lock _gate = new();
    private readonly List<Damage> _places = [];
    private readonly Queue<Damage> _queued = [];
    private long _count;

    internal DamageReports(MvccStore store, ILogger logger)
    {
        _store = store;
        _logger = logger;
    }

    /// <summary>Raised once for each place, on the finder's thread, which may be any. A handler must not block.</summary>
    internal event Action<Damage>? Found;

    /// <summary>The number of places found since the start.</summary>
    public long Count => Volatile.Read(ref _count);

    /// <summary>Returns the damage that is not repaired, oldest first.</summary>
    public IReadOnlyList<Damage> List()
    {
        using var scope = _gate.EnterScope();
        return [.. _places];
    }

    /// <summary>Returns the damage behind a failure of the member, or null.</summary>
    internal static Damage? Behind(Exception failure) =>
        Damage.Of(failure is ValueUnavailableException { InnerException: { } cause } ? cause : failure);

    /// <summary>Names the affected keys, and logs and announces a place that is not known yet.</summary>
    internal void Report(Damage damage)
    {
        lock (_gate)
        {
            if (_places.Count == PlacesMax || _places.Exists(known => known.File == damage.File && known.Offset == damage.Offset))
            {
                return;
            }

            damage = WithKeys(damage);
            _places.Add(damage);
            _count++;
        }

        var description = damage.Describe();
        MemberLog.FoundDamage(_logger, description);
        Found?.Invoke(damage);
    }

    /// <summary>Reports a damaged leaf once there is room. A read reports its damage each time, but the scrub passes only once.</summary>
    internal void Enqueue(Damage leaf)
    {
        lock (_gate)
        {
            if (_queued.Count < QueuedMax)
            {
                _queued.Enqueue(leaf with { Keys = [] });
            }
        }

        ReportQueued();
    }

    /// <summary>Drops the queued leaves, which a new scrub will find again.</summary>
    internal void ClearQueue()
    {
        using var scope = _gate.EnterScope();
        _queued.Clear();
    }

    /// <summary>Takes the keys from the index in memory, which knows them better than a damaged page.</summary>
    internal Damage WithKeys(Damage damage) => damage.Revisions is var (first, last)
        ? damage with { Keys = _store.ListKeysChanged(new(first.Main, first.Sub), new(last.Main, last.Sub), Damage.KeysMax) }
        : damage;

    /// <summary>Forgets one place that was repaired, or that can be read again.</summary>
    internal void Forget(Damage place)
    {
        lock (_gate)
        {
            _places.Remove(place);
        }

        ReportQueued();
    }

    /// <summary>Forgets the damage in files that were repaired or replaced, so that new damage there is announced.</summary>
    internal void Forget(DamagedPart part)
    {
        using var scope = _gate.EnterScope();
        _places.RemoveAll(known => known.Part == part);
        if (part == DamagedPart.Backend)
        {
            _queued.Clear();
        }
    }

    /// <summary>Leaves half of the places to damage that a request waits for.</summary>
    private void ReportQueued()
    {
        while (Take() is { } next)
        {
            Report(next);
        }

        Damage? Take()
        {
            using var scope = _gate.EnterScope();
            return _places.Count < PlacesMax / 2 && _queued.TryDequeue(out var first) ? first : null;
        }
    }
}
