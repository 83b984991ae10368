namespace Netcd.Mvcc.Alarms;

/// <summary>The active alarms.</summary>
/// <remarks>Written by the driver thread, readable from any thread.</remarks>
public sealed class AlarmStore
{
    private (Alarm Alarm, SpaceShortage? Shortage)[] _alarms = []; // Copy-on-write.

    internal IReadOnlyList<(Alarm Alarm, SpaceShortage? Shortage)> All => Volatile.Read(ref _alarms);

    public bool IsAnyActive => Volatile.Read(ref _alarms).Length > 0;

    /// <summary>Whether there is a NOSPACE alarm that only an operator ends.</summary>
    public bool HasLastingNoSpace => All.Any(static active => active is { Alarm.Kind: AlarmKind.NoSpace, Shortage: null });

    /// <summary>Lists the alarms of one type, or of all types, in the order they were raised.</summary>
    public IReadOnlyList<Alarm> List(AlarmKind kind) =>
        [.. All.Select(static active => active.Alarm).Where(alarm => kind == AlarmKind.None || alarm.Kind == kind)];

    /// <summary>Lists the alarms that end with their cause.</summary>
    public IReadOnlyList<(Alarm Alarm, SpaceShortage Shortage)> ListShortages() =>
        [.. from active in All where active.Shortage is not null select (active.Alarm, active.Shortage)];

    /// <summary>Whether there is an alarm of this kind.</summary>
    public bool Has(AlarmKind kind)
    {
        foreach (var (alarm, _) in Volatile.Read(ref _alarms)) // Runs on every request, so it must not allocate.
        {
            if (alarm.Kind == kind)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Activates an alarm. Once it is raised without a shortage, it has none until it is deactivated.</summary>
    /// <returns>False if the alarm has no known type, and is ignored.</returns>
    internal bool Activate(Alarm alarm, SpaceShortage? shortage)
    {
        if (alarm.Kind is not (AlarmKind.NoSpace or AlarmKind.Corrupt))
        {
            return false;
        }

        var position = Array.FindIndex(_alarms, active => active.Alarm == alarm);
        if (position < 0)
        {
            Volatile.Write(ref _alarms, [.. _alarms, (alarm, alarm.Kind == AlarmKind.NoSpace ? shortage : null)]);
        }
        else if (_alarms[position].Shortage is not null)
        {
            Volatile.Write(ref _alarms, [.. _alarms[..position], (alarm, shortage), .. _alarms[(position + 1)..]]);
        }

        return true;
    }

    /// <returns>False if the alarm was not active.</returns>
    internal bool Deactivate(Alarm alarm)
    {
        if (!Array.Exists(_alarms, active => active.Alarm == alarm))
        {
            return false;
        }

        Volatile.Write(ref _alarms, [.. _alarms.Where(active => active.Alarm != alarm)]);
        return true;
    }
}
