namespace Netcd.Mvcc.Alarms;

/// <summary>An alarm raised by a member. It applies to the whole cluster until it is deactivated.</summary>
/// <param name="Member">The member's ID, or 0 for no specific member.</param>
/// <param name="Kind">The type of alarm.</param>
public readonly record struct Alarm(ulong Member, AlarmKind Kind)
{
    /// <summary>etcd's name for the alarm type.</summary>
    public string Name => Kind == AlarmKind.NoSpace ? "NOSPACE" : "CORRUPT";
}

/// <summary>The type of an alarm.</summary>
public enum AlarmKind
{
    /// <summary>Matches all types when listing alarms.</summary>
    None,

    /// <summary>A member is out of space. Requests that write keys are rejected.</summary>
    NoSpace,

    /// <summary>The members' data differs. Keys are read-only.</summary>
    Corrupt,
}
