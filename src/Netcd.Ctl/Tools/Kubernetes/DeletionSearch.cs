using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Kubernetes.Objects;
using Netcd.Mvcc;
using Netcd.Server.Backup.Archive;
using KeyRange = Netcd.Mvcc.Requests.KeyRange;

namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>Finds the last deletion of a namespace in a backup, and reads the namespace as it was just before.</summary>
/// <remarks>It replays the writes after the newest base, then those after the base before, and so on.</remarks>
/// <param name="session">The backup.</param>
/// <param name="registry">The cluster.</param>
/// <param name="space">The namespace.</param>
/// <param name="createdAt">The revision at which the cluster's present namespace of that name was created; null if it has none.</param>
internal sealed class DeletionSearch(ArchiveSession session, Registry registry, ObjectKey space, long? createdAt)
{
    private ArchivePoint? _lastActive;

    /// <summary>The point in time before an earlier deletion, if the search has passed one.</summary>
    public ArchivePoint? Earlier { get; private set; }

    /// <param name="checkOrigin">Gets the first store that was replayed.</param>
    public async Task<ArchivedNamespace> RunAsync(Func<ArchiveSpan, MvccReader, Task> checkOrigin)
    {
        var spans = session.ReadHistory();
        var isChecked = false;
        foreach (var span in spans.Reverse().Where(span => !(createdAt <= span.First.Revision && span == spans[0])))
        {
            var until = new PointInTime();
            for (var position = span.Bases.Count - 1; position >= 0; position--)
            {
                using var replay = OpenBase(span, position);
                if (replay is null)
                {
                    continue;
                }

                var start = new PointInTime { Revision = replay.Point.Revision };
                var found = Scan(replay, until);
                await (isChecked ? Task.CompletedTask : checkOrigin(span, replay.V3Store));
                (isChecked, until) = (true, start);
                if (_lastActive is { } last)
                {
                    throw ArchiveFlags.Error(
                        $"the backup has namespace {space.Name} until {last}, but not its deletion. If that was just now, repeat the "
                            + $"command. To take the namespace as it was then, give --revision {last.Revision}");
                }

                if (found is not null)
                {
                    return found;
                }
            }
        }

        throw ArchiveFlags.Error(createdAt is null
            ? $"the backup has no deletion of {registry.Prefix}{space} since {spans[0].First}. Check the name and the API server's "
                + "--etcd-prefix"
            : $"namespace {space.Name} exists, and the backup has no deletion of it. To put back objects that were deleted from it, give "
                + "a point in time before that with --at or --revision; \"netcdctl archive changes\" helps to find it");
    }

    /// <summary>Returns null for a damaged base, whose writes also follow the base before it.</summary>
    private ArchiveReplay? OpenBase(ArchiveSpan span, int position)
    {
        try
        {
            var rest = span with { Bases = [.. span.Bases.Skip(position)] };
            return session.Replay(rest, new() { Revision = 0 }, ArchiveSession.ScratchFolder);
        }
        catch (ArchiveException) when (position > 0)
        {
            return null;
        }
    }

    private ArchivedNamespace? Scan(ArchiveReplay replay, PointInTime until)
    {
        var (store, key) = (replay.V3Store, KeyRange.Of(registry.Encode(space).Memory));
        var state = ArchivedNamespace.Get(store, registry, space, revision: 0);
        ArchivedNamespace? found = null;
        for (var before = replay.Point; replay.MoveNext(until); before = replay.Point)
        {
            var revision = store.Range(new(key)) is V3Result.Found { Keys: [var record] } ? record.Revision.Main : (long?)null;
            if (revision != state?.Pair.ModRevision)
            {
                var wasActive = state is { IsTerminating: false };
                state = ArchivedNamespace.Get(store, registry, space, revision: 0);
                if (wasActive && state is not { IsTerminating: false })
                {
                    Earlier = found?.Point;
                    found = ArchivedNamespace.Read(store, registry, space, before);
                }
            }
        }

        session.EndProgress();
        _lastActive = state is { IsTerminating: false } && state.Pair.CreateRevision != createdAt ? replay.Point : null;
        return found;
    }
}
