namespace Netcd.Disk.Salvage;

/// <summary>Something that a salvage has dropped, or cannot vouch for.</summary>
/// <param name="File">The file that had it.</param>
/// <param name="Description">What it is and what follows from that, as a clause.</param>
public sealed record SalvageLoss(string File, string Description)
{
    /// <summary>The v3 key, if it is about one.</summary>
    public byte[]? Key { get; init; }

    /// <summary>The entries of the log that it is about; zeros if none.</summary>
    public (ulong First, ulong Last) Entries { get; init; }
}
