namespace Netcd.Server.Backup.Archive;

/// <summary>Finds from listings alone whether the objects that a restore would read are there. Every call blocks.</summary>
/// <remarks>
/// A manifest is stored after its parts and deleted before them, and a segment is stored after its parent. So a loss is real if the
/// manifest is still listed after the check, which the callers confirm. A request that fails throws, and is never a loss.
/// </remarks>
public static class NameCheck
{
    /// <summary>Returns what a kept point lacks; null if it is whole, has another key, or was deleted meanwhile.</summary>
    public static string? FindLoss(ArchiveStore archive, BaseName kept) =>
        FindInBase(archive, kept).Loss is { } loss && archive.ListAllKept().Contains(kept) ? loss : null;

    /// <summary>Returns the manifest of a base if it can be used, and what the base lacks. Another key is no loss.</summary>
    internal static (BaseManifest? Manifest, string? Loss) FindInBase(ArchiveStore archive, BaseName name)
    {
        string? loss = null;
        if (archive.FindUsable([name], fault => loss = fault.HasOtherKey ? null : fault.Message) is not var (_, manifest))
        {
            return (null, loss);
        }

        var missing = Enumerable.Range(0, manifest.Parts).Select(name.PartName).Except(archive.Objects.List(name.PartFolder, after: ""));
        return (manifest, missing.FirstOrDefault() is { } part ? $"The backup's object {part} is missing." : null);
    }

    /// <summary>Follows the segments from one head to a later one, as a replay does. Returns null if none is missing.</summary>
    /// <param name="archive">The archive.</param>
    /// <param name="chain">The chain.</param>
    /// <param name="from">The earlier head.</param>
    /// <param name="to">The later head.</param>
    /// <param name="countMax">How many of the newest segments to look at; null for all.</param>
    internal static SegmentHole? FindHole(ArchiveStore archive, ChainName chain, ChainHead from, ChainHead to, long? countMax = null)
    {
        var path = new SegmentPath(archive, chain) { NumberMin = from.Segments - ArchiveStore.NumberMargin };
        var reached = from.Last.Id.Index;
        if (to.Segments - countMax is { } skipped && skipped > from.Segments)
        {
            reached = Math.Max(reached, path.FindLastIndex(skipped) ?? 0);
        }

        LogSegmentName? before = null;
        foreach (var name in path.Find(reached, to))
        {
            if (name.First > reached + 1 && before is not { IsVersion1: true })
            {
                break;
            }

            reached = name.Last;
            before = name;
        }

        // A name of version 1 does not say where its segment ends.
        return reached >= to.Last.Id.Index || before is { IsVersion1: true }
            ? null
            : new SegmentHole(before, $"The backup's segment with index {reached + 1} of chain {chain} is missing.");
    }
}

/// <summary>The first place at which segments are missing.</summary>
/// <param name="Before">The last segment that a replay reaches; null if it reaches none.</param>
/// <param name="Loss">A sentence that names the place.</param>
internal sealed record SegmentHole(LogSegmentName? Before, string Loss);
