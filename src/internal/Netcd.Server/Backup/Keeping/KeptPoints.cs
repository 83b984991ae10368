using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Keeping;

/// <summary>Keeps and deletes points by name. Every call blocks.</summary>
public sealed class KeptPoints(ArchiveStore archive)
{
    public const string NameRule =
        $"up to 64 lower-case letters, digits, dots and hyphens, and does not begin with {PeriodicPoints.NamePrefix}";

    private const int NameLengthMax = 64;

    /// <summary>Whether a person may give a point this name. Some file systems ignore case, and some drop a final dot.</summary>
    public static bool IsValidName(string name) => name is [not ('-' or '.'), ..] and [.., not '.'] and { Length: <= NameLengthMax }
        && name.All(static letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter is '-' or '.')
        && !name.StartsWith(PeriodicPoints.NamePrefix, StringComparison.Ordinal);

    /// <summary>Lists the objects of a point, also those of an interrupted upload or deletion. Manifests come first.</summary>
    public IReadOnlyList<string> ListObjects(string name) =>
    [
        .. archive.Objects.List(ArchiveStore.KeptFolder, after: "")
            .Where(found => BaseName.Parse(found)?.KeptAs == name || found == ReservationOf(name)),
    ];

    /// <summary>Stores the state of a replay as a base of its own, under the reader's first key.</summary>
    /// <param name="name">A valid name that no point has.</param>
    /// <param name="span">The span that is replayed.</param>
    /// <param name="replay">The state.</param>
    /// <exception cref="IOException">The object store has failed, or the name was taken meanwhile.</exception>
    public BaseName Add(string name, ArchiveSpan span, ArchiveReplay replay)
    {
        Invariant.Holds(IsValidName(name));
        Reserve(name);
        using var pin = replay.V3Store.PinValues();
        var (image, leaseTtlSecondsMin) = replay.Freeze();
        var kept = new BaseName(span.Chain, image.Index, archive.NowMs) { KeptAs = name };
        var manifest = image.WriteParts(
            (number, part, envelope) =>
                archive.Objects.TryCreate(kept.PartName(number), archive.Seal(kept.PartName(number), part.Span, envelope)),
            pace: static buckets => [.. buckets], CancellationToken.None);
        manifest = manifest with
        {
            Head = manifest.Head with { Clocks = span.End.Clocks },
            LeaseTtlSecondsMin = leaseTtlSecondsMin,
            HistoryStartMs = span.HistoryStart.ToUnixTimeMilliseconds(),
        };
        archive.Objects.TryCreate(kept.ManifestName, archive.Seal(kept.ManifestName, bytesHint: 0, manifest.Write));
        return kept;
    }

    /// <exception cref="IOException">The object store refuses. The point is whole, or no longer listed.</exception>
    public void Delete(string name)
    {
        foreach (var found in ListObjects(name))
        {
            archive.Objects.Delete(found);
        }
    }

    private static string ReservationOf(string name) => $"{ArchiveStore.KeptFolder}reserved/{name}";

    /// <summary>It reads the object again, since a repeated upload finds its own, and some stores replace one.</summary>
    private void Reserve(string name)
    {
        var own = archive.Seal(ReservationOf(name), Guid.NewGuid().ToByteArray());
        archive.Objects.TryCreate(ReservationOf(name), own);
        if (!own.Span.SequenceEqual(archive.ReadStored(ReservationOf(name))))
        {
            throw new ArchiveException($"Another command has begun to keep a point {name}, so this one has kept nothing.");
        }
    }
}
