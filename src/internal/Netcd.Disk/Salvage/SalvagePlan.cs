namespace Netcd.Disk.Salvage;

/// <summary>What a salvage would keep. Each part that needs no salvage is null.</summary>
/// <param name="Log">The log; null if none can be made.</param>
/// <param name="Wal">Writes that log.</param>
/// <param name="Backend">The content of a new <c>db</c>.</param>
/// <param name="Index">The last entry that <c>db</c> includes.</param>
/// <param name="Losses">What would be dropped.</param>
internal sealed record SalvagePlan(RecoveredState? Log, WalSalvage? Wal, BackendSalvage? Backend, ulong Index, List<SalvageLoss> Losses)
{
    /// <summary>The snapshot files that are ahead of <c>db</c>. Without them, a start replays the writes that <c>db</c> lacks.</summary>
    public IReadOnlyList<string> LaterSnapshots { get; init; } = [];
}
