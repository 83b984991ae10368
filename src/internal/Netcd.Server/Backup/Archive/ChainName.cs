using System.Globalization;

namespace Netcd.Server.Backup.Archive;

/// <summary>Names a chain: bases, and segments without a gap. After a gap, a timeline goes on in a new chain.</summary>
/// <param name="Cluster">The cluster ID.</param>
/// <param name="History">A random number. Clusters that were started with the same flags have the same ID.</param>
/// <param name="StartMs">When the chain began, in Unix time.</param>
public readonly record struct ChainName(ulong Cluster, uint History, long StartMs)
{
    /// <summary>What users call the timeline.</summary>
    public string TimelineId => $"{History:x8}";

    public override string ToString() => $"{Cluster:x16}-{History:x8}-{StartMs:x16}";

    /// <summary>Returns the hexadecimal numbers in a name. The caller formats them again to see whether it is one of ours.</summary>
    internal static ulong[] ReadNumbers(string name) =>
    [
        .. name.Split('/', '-').Where(static part => part.Length is 8 or 16).Select(static part =>
            ulong.TryParse(part, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var number) ? number : 0),
    ];
}
