namespace Netcd.Simulation.Disasters;

internal enum MemberFate
{
    Current,
    Stale,
    Damaged,
    Wiped,
    Gone,
}

internal enum BackupFate
{
    None,
    Current,
    Stale,
    Unreadable,

    /// <summary>It is current, and a forced stale copy has since written a timeline of its own.</summary>
    Forked,
}

/// <summary>What is left of a cluster, and in which order its members start again.</summary>
/// <param name="Voters">How many of the members vote. A further one is a standby.</param>
/// <param name="Fates">That of each member.</param>
/// <param name="Backup">That of the backup.</param>
/// <param name="WasRestored">Whether the cluster had come from a restore.</param>
/// <param name="Order">The positions of the members that are not gone.</param>
internal sealed record Disaster(int Voters, MemberFate[] Fates, BackupFate Backup, bool WasRestored, int[] Order)
{
    public bool HasStandby => Fates.Length > Voters;

    /// <summary>Whether a machine and any data are left.</summary>
    public bool IsRecoverable => Order.Length > 0
        && (Fates.Any(static fate => fate <= MemberFate.Damaged) || Backup is not (BackupFate.None or BackupFate.Unreadable));

    /// <summary>Returns every case, but for those that only swap the names of voters.</summary>
    public static IEnumerable<Disaster> ListAll() =>
        from voters in Enumerable.Range(1, 3)
        from members in Enumerable.Range(voters, 2)
        from wasRestored in (bool[])[false, true]
        from fates in Product(Enum.GetValues<MemberFate>(), members)
        where fates.Take(voters).Order().SequenceEqual(fates.Take(voters))
        let left = Enumerable.Range(0, members).Where(member => fates[member] != MemberFate.Gone).ToArray()
        from order in Product(left, left.Length)
        where order.Distinct().Count() == order.Length
        from backup in Enum.GetValues<BackupFate>()
        select new Disaster(voters, fates, backup, wasRestored, order);

    public override string ToString() => $"voters {string.Join(' ', Fates[..Voters])}{(HasStandby ? $", standby {Fates[^1]}" : "")}, "
        + $"backup {Backup}, {(WasRestored ? "restored" : "original")}, starts {string.Join(' ', Order)}";

    private static IEnumerable<T[]> Product<T>(T[] values, int length) =>
        length == 0 ? [[]] : from start in Product(values, length - 1) from value in values select (T[])[.. start, value];
}
