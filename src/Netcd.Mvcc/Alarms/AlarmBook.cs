namespace Netcd.Mvcc.Alarms;

/// <summary>All alarms that were raised and not ended.</summary>
/// <remarks>The driver thread writes, any thread reads.</remarks>
public sealed class AlarmBook
{
    private Alarm[] _alarms = []; // Replaced, never changed.

    /// <summary>Alarms of a kind, or of all, in the order in which they were raised.</summary>
    public IReadOnlyList<Alarm> List(AlarmKind kind) =>
        [.. Volatile.Read(ref _alarms).Where(alarm => kind == AlarmKind.None || alarm.Kind == kind)];

    /// <summary>Whether there is an alarm of this kind.</summary>
    public bool Has(AlarmKind kind)
    {
        foreach (var alarm in Volatile.Read(ref _alarms)) // Each request asks, so it makes no objects.
        {
            if (alarm.Kind == kind)
            {
                return true;
            }
        }

        return false;
    }

    /// <returns>False if the alarm has no known type, and is ignored.</returns>
    internal bool Raise(Alarm alarm)
    {
        var isKnown = alarm.Kind is AlarmKind.NoSpace or AlarmKind.Corrupt;
        if (isKnown && !_alarms.Contains(alarm))
        {
            Volatile.Write(ref _alarms, [.. _alarms, alarm]);
        }

        return isKnown;
    }

    /// <returns>False if there is none.</returns>
    internal bool End(Alarm alarm)
    {
        if (!_alarms.Contains(alarm))
        {
            return false;
        }

        Volatile.Write(ref _alarms, [.. _alarms.Where(other => other != alarm)]);
        return true;
    }
}
