using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Keeping;

/// <summary>A timeline that nobody writes any more, and that may therefore be deleted. That needs no key. Every call blocks.</summary>
public sealed class OldTimeline
{
    /// <summary>A writer that restarts, or whose object store is briefly away, misses several heartbeats.</summary>
    private const long SilenceMs = 10 * 60_000;

    /// <summary>A writer of netcd 0.9.0 leaves no heartbeats, but a base each day on which it has writes.</summary>
    private const long SilenceWithoutHeartbeatsMs = 25 * 3600_000;

    private readonly ArchiveStore _archive;
    private readonly string _id;

    private OldTimeline(ArchiveStore archive, string id, long lastMs) =>
        (_archive, _id, LastWritten) = (archive, id, DateTimeOffset.FromUnixTimeMilliseconds(lastMs));

    public DateTimeOffset LastWritten { get; }

    /// <summary>Finds a timeline, also one whose deletion was interrupted.</summary>
    /// <remarks>Both the reader's clock and that of another timeline's writer must say that it has ended. Either may be wrong.</remarks>
    /// <exception cref="ArchiveException">There is none, or it may still be written.</exception>
    public static OldTimeline Find(ArchiveStore archive, string id)
    {
        var activity = new TimelineActivity(archive);
        var lastMs = activity.FindLastMs(id) ?? throw new ArchiveException($"The backup has no history {id}.");
        var endedMs = lastMs + (Heartbeat.ListAll(archive, id).Any() ? SilenceMs : SilenceWithoutHeartbeatsMs);
        var others = activity.Bases.Select(static name => name.Chain.TimelineId).Except([id]);
        return archive.NowMs > endedMs && others.Any(other => activity.FindLastMs(other) > endedMs)
            ? new OldTimeline(archive, id, lastMs)
            : throw new ArchiveException(
                $"History {id} may still be written, so nothing was deleted. It counts as old once it is silent, and another history "
                    + $"has gone on beyond {new ArchivePoint { TimeMs = endedMs }.TimeText}.");
    }

    /// <summary>Deletes all its objects, except for its kept points.</summary>
    /// <exception cref="IOException">The object store refuses. The deletion can be repeated.</exception>
    public void Delete()
    {
        // Manifests go first, so that no listed base lacks an object. What shows the timeline's age goes last.
        var ofClones = _archive.ListAllKept().Except(_archive.ListKept()).Where(name => name.Chain.TimelineId == _id).ToList();
        DeleteAll(ListIn(ArchiveStore.BaseFolder));
        DeleteAll(ofClones.SelectMany(name => _archive.Objects.List(name.PartFolder, after: "").Prepend(name.ManifestName)));
        DeleteAll(_archive.ListClaims(ArchiveStore.ClaimFolder).Where(claim => $"{claim.History:x8}" == _id)
            .Select(static one => $"{one}"));
        DeleteAll(new LeftTimelines(_archive).HandOver(_id));
        DeleteAll(_archive.Objects.List(Verification.FolderOf(_id), after: ""));
        DeleteAll(_archive.Objects.List(MemberNotes.AddressFolderOf(_id), after: ""));
        DeleteAll(RetentionNote.List(_archive).Where(note => note.TimelineId == _id).Select(static note => $"{note}"));
        DeleteAll(_archive.ListSegments(ArchiveStore.LogFolder, after: "").Where(name => name.Chain.TimelineId == _id)
            .Select(static name => $"{name}"));
        DeleteAll(ListIn(ArchiveStore.PartFolder));
        DeleteAll(Heartbeat.ListAll(_archive, _id).Select(static heartbeat => heartbeat.Name));

        IEnumerable<string> ListIn(string folder) =>
            _archive.Objects.List(folder, after: "").Where(name => BaseName.Parse(name)?.Chain.TimelineId == _id);

        void DeleteAll(IEnumerable<string> names)
        {
            foreach (var name in names)
            {
                _archive.Objects.Delete(name);
            }
        }
    }
}
