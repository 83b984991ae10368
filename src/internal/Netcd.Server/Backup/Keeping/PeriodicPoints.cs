using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Indexing;
using Netcd.Server.Options;

namespace Netcd.Server.Backup.Keeping;

/// <summary>The points that the writer of a timeline keeps by its rule. Each is a copy of a base. It blocks.</summary>
internal sealed class PeriodicPoints(ArchiveStore archive, CancellationToken cancellationToken)
{
    /// <summary>An ID follows, and not a date: the last write in a base may be much older than the base.</summary>
    public const string NamePrefix = "auto-";

    /// <summary>Copies the newest base if the rule wants it, and only then deletes the points that it has displaced.</summary>
    /// <returns>The new point, if there is one.</returns>
    public BaseName? Tend(KeepRule rule, BaseName newest, BaseManifest manifest)
    {
        Invariant.Holds(rule.KeepsAny);
        var copy = newest with { KeptAs = $"{NamePrefix}{newest.TakenMs:x}" };
        var stored = archive.ListKept().Where(IsOwn).ToList();
        var times = rule.Select([newest.TakenMs, .. stored.Select(static name => name.TakenMs)], archive.NowMs);
        var wanted = stored.Append(copy).Where(name => times.Contains(name.TakenMs)).ToHashSet();
        var parts = archive.Objects.List(ArchiveStore.KeptFolder + ArchiveStore.PartFolder, after: "");
        var isDue = wanted.Contains(copy) && !stored.Contains(copy);
        if (isDue)
        {
            // An earlier attempt may have left parts, and an immutable bucket may refuse a second upload.
            foreach (var number in Enumerable.Range(0, manifest.Parts).ExceptBy(parts, copy.PartName))
            {
                Copy(number, ObjectEnvelope.Brotli);
            }

            try
            {
                foreach (var number in IndexNumbers.ListIndex(archive, newest).ExceptBy(parts, copy.PartName))
                {
                    Copy(number, ObjectEnvelope.Zstandard);
                }
            }
            catch (ArchiveException)
            {
                // Without an index, the point is only slower to read.
            }

            cancellationToken.ThrowIfCancellationRequested();
            archive.Objects.TryCreate(copy.ManifestName, archive.Seal(copy.ManifestName, bytesHint: 0, manifest.Write));
        }

        // Each manifest goes before its parts. A point that an immutable bucket still protects stays whole until a later run.
        foreach (var name in archive.ListAllKept().Union(parts.Select(BaseName.Parse).OfType<BaseName>()).Where(IsOwn).Except(wanted))
        {
            cancellationToken.ThrowIfCancellationRequested();
            archive.TryDelete([name.ManifestName, .. parts.Where(part => part.StartsWith(name.PartFolder, StringComparison.Ordinal))]);
        }

        return isDue ? copy : null;

        void Copy(int number, ObjectEnvelope envelope)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var part = copy.PartName(number);
            archive.Objects.TryCreate(part, archive.Seal(part, archive.Read(newest.PartName(number)), envelope));
        }

        bool IsOwn(BaseName name) => (name.Chain.Cluster, name.Chain.History) == (newest.Chain.Cluster, newest.Chain.History)
            && name.KeptAs?.StartsWith(NamePrefix, StringComparison.Ordinal) == true;
    }
}
