using System.Text;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Server.Backup.Archive;
using Netcd.Simulation.Checks;
using Netcd.Store.V2;

namespace Netcd.Simulation.Backup;

/// <summary>Lets the bucket lose objects, and restores what the status promises before and after each loss.</summary>
/// <remarks>No key is written twice or deleted, so the cluster's last state tells what it had at every revision and v2 index.</remarks>
internal sealed class PromiseChecks(BackupSimulation run, SimulationRandom random)
{
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(25);

    private readonly List<(ArchivePoint Point, List<string> Keys)> _restored = [];

    public bool IsDone { get; private set; }

    public int Restored => _restored.Count;

    public void Start(int losses) => run.Timeline.After(random.Between(PauseMax / 5, PauseMax), () =>
    {
        CheckPromises();
        run.Bucket.LoseObject();
        CheckPromises();
        IsDone = losses == 1;
        if (!IsDone)
        {
            Start(losses - 1);
        }
    });

    /// <summary>The writer must have healed the backup by now, and each restore must have had what the cluster had then.</summary>
    public void Finish()
    {
        CheckPromises();
        var cluster = run.Clusters[0];
        var member = cluster.Leader!.Member!;
        using var store = run.OpenStore(cluster.Archive.KeyFile);
        var spans = ArchiveSpan.TryRead(store, store.ListBases().Where(name => name.Chain.History == cluster.Timeline));
        var integrity = TimelineIntegrity.Read(store, spans, CancellationToken.None);
        if (!integrity.ReachesEnd || integrity.Periods[^1].Last.Revision != member.V3.Store.CurrentRevision)
        {
            throw new SimulationFailedException(Rule.Recovery, $"the backup has not healed: {string.Join(' ', integrity.Losses)}");
        }

        foreach (var (point, keys) in _restored)
        {
            var expected = KeysOf(member.V2Store, member.V3.Store, point);
            if (!keys.SequenceEqual(expected))
            {
                throw Broken($"{point} has other keys: {string.Join(' ', keys.Except(expected).Union(expected.Except(keys)))}");
            }
        }
    }

    private static SimulationFailedException Broken(string what) => new(Rule.StatusPromisesWhatRestores, what);

    private static List<string> KeysOf(V2StoreReader v2, MvccReader v3, ArchivePoint point)
    {
        using var pin = v3.PinValues();
        var found = (V3Result.Found)v3.Range(new RangeRequest(new KeyRange(new byte[1], new byte[1])));
        return
        [
            .. found.Keys.Where(record => record.ReadFields().ModRevision <= point.Revision)
                .Select(static record => $"{Encoding.UTF8.GetString(record.Key)}@{record.ReadFields().ModRevision}"),
            .. (v2.Peek(KeySpaces.Client)?.Children ?? []).Where(node => node.ModifiedIndex <= point.V2Index)
                .Select(static node => $"{Encoding.UTF8.GetString(node.Path.Name)}#{node.ModifiedIndex}").Order(StringComparer.Ordinal),
        ];
    }

    private void CheckPromises()
    {
        var failurePercent = run.Bucket.FailurePercent;
        run.Bucket.FailurePercent = 0; // The reader reaches it.
        using var store = run.OpenStore(run.AllKeys);
        foreach (var bases in store.ListBases().GroupBy(static name => name.Chain.History))
        {
            CheckTimeline(store, ArchiveSpan.Read(store, bases));
        }

        foreach (var kept in store.ListKept().Where(name => NameCheck.FindLoss(store, name) is null))
        {
            Restore(store, [ArchiveSpan.ReadKept(store, kept)], new PointInTime(), static _ => true);
        }

        run.Bucket.FailurePercent = failurePercent;
    }

    private void CheckTimeline(ArchiveStore store, IReadOnlyList<ArchiveSpan> spans)
    {
        var integrity = run.Mistake == BackupMistake.TrustEnds
            ? new([.. spans.Select(static span => new IntactPeriod(span, span.First, span.Last, Bases: 1))], Losses: [], ReachesEnd: true)
            : TimelineIntegrity.Read(store, spans, CancellationToken.None);
        if (run.Bucket.Lost is [] && (integrity.Losses is [_, ..] || run.Log.FirstLoss is not null))
        {
            throw Broken($"nothing was lost, but: {run.Log.FirstLoss} {string.Join(' ', integrity.Losses)}");
        }

        if (integrity.ReachesEnd)
        {
            Restore(store, spans, new PointInTime(), point => point.Id == spans[^1].Last.Id);
        }

        foreach (var (_, first, last, _) in integrity.Periods)
        {
            // A member that uploads a write late may not know its revision.
            var lastRevision = Math.Max(first.Revision, last.Revision);
            var between = first.Revision + random.Below((int)(lastRevision - first.Revision) + 1);
            foreach (var revision in new[] { first.Revision, between, lastRevision }.Distinct())
            {
                Restore(store, spans, new PointInTime { Revision = revision }, point => point.Revision == revision);
            }

            Restore(store, spans, new PointInTime { Time = last.Time, MayBeEarly = true }, point => point.Id.Index >= last.Id.Index);
        }
    }

    private void Restore(ArchiveStore store, IReadOnlyList<ArchiveSpan> spans, PointInTime wanted, Predicate<ArchivePoint> isWanted)
    {
        try
        {
            using var replay = ArchiveReplay.Open(store, wanted.FindIn(spans), wanted, run.Scratch, static _ => { });
            var all = new ArchivePoint { Revision = long.MaxValue, V2Index = ulong.MaxValue };
            _restored.Add(isWanted(replay.Point)
                ? (replay.Point, KeysOf(replay.V2Store, replay.V3Store, all))
                : throw Broken($"the status promises {wanted}, and the restore arrives at {replay.Point}"));
        }
        catch (ArchiveException refusal)
        {
            throw Broken($"the status promises {wanted}, but: {refusal.Message}");
        }
    }
}
