namespace Netcd.Mvcc.Alarms;

/// <summary>The active alarms.</summary>
/// <remarks>Written by the driver thread, readable from any thread.</remarks>
public sealed class AlarmStore
{
    private Alarm[] _alarms = []; // Copy-on-write.

    /// <summary>Lists the alarms of one type, or of all types, in the order they were raised.</summary>
    public IReadOnlyList<Alarm> List(AlarmKind kind) =>
        [.. Volatile.Read(ref _alarms).Where(alarm => kind == AlarmKind.None || alarm.Kind == kind)];

    /// <summary>Whether there is an alarm of this kind.</summary>
    public bool Has(AlarmKind kind)
    {
        foreach (var alarm in Volatile.Read(ref _alarms)) // Runs on every request, so it must not allocate.
        {
            if (alarm.Kind == kind)
            {
                return true;
            }
        }

        return false;
    }

    /// <returns>False if the alarm has no known type, and is ignored.</returns>
    internal bool Activate(Alarm alarm)
    {
        var isKnown = alarm.Kind is AlarmKind.NoSpace or AlarmKind.Corrupt;
        if (isKnown && !_alarms.Contains(alarm))
        {
            Volatile.Write(ref _alarms, [.. _alarms, alarm]);
        }

        return isKnown;
    }

    /// <returns>False if the alarm was not active.</returns>
    internal bool Deactivate(Alarm alarm)
    {
        if (!_alarms.Contains(alarm))
        {
            return false;
        }

        Volatile.Write(ref _alarms, [.. _alarms.Where(other => other != alarm)]);
        return true;
    }
}
