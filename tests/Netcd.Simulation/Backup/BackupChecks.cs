using System.Diagnostics.CodeAnalysis;
using System.Text;
using Netcd.Mvcc;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Indexing;
using Netcd.Server.Backup.Reading;
using Netcd.Simulation.Checks;
using Netcd.Store.V2;

namespace Netcd.Simulation.Backup;

/// <summary>Restores from the bucket with the real reader, and compares that with what the clients saw.</summary>
internal sealed class BackupChecks(BackupSimulation run, SimulationRandom random)
{
    private const int TimesPerCluster = 10;

    /// <summary>That of the backup, and the skew of two hosts.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(ClockRun.ToleranceMs + 400);

    public int TimesRestored { get; private set; }

    public int TimesRefused { get; private set; }

    public void Run()
    {
        using var store = run.OpenStore(run.AllKeys);
        var timelines = store.ListBases().GroupBy(static name => name.Chain.History)
            .ToDictionary(static bases => bases.Key, bases => ArchiveSpan.Read(store, bases));
        var keys = timelines.ToDictionary(static timeline => timeline.Key, timeline => Verify(store, timeline.Value));
        var losses = timelines.Values.SelectMany(spans => TimelineIntegrity.Read(store, spans, CancellationToken.None).Losses);
        if (run.Bucket.EmptiedAt is null && (run.Log.FirstLoss ?? losses.FirstOrDefault()) is { } imagined)
        {
            Fail(Rule.StatusPromisesWhatRestores, $"nothing was lost, but: {imagined}");
        }

        foreach (var (timeline, found) in keys)
        {
            CheckOwner(timeline, found);
        }

        foreach (var cluster in run.Clusters)
        {
            CheckLatest(cluster);
            CheckSingleTimeline(cluster, keys);
            for (var i = 0; i < TimesPerCluster; i++)
            {
                CheckTime(store, cluster, timelines[cluster.Timeline!.Value], DrawTime(cluster));
            }
        }
    }

    [DoesNotReturn]
    private static void Fail(Rule rule, string what) => throw new SimulationFailedException(rule, what);

    private static void CheckIndex(
        ArchiveStore store, ArchiveSpan span, PointInTime moment, ArchivePoint point, IEnumerable<KeyRecord> keys)
    {
        try
        {
            if (new PointLookup(store).TryFind(span, moment, static _ => { }) is { } found && (found.Point != point
                || !Encode(found.Read(new KeyRange(new byte[1], new byte[1]), seek: null, KeyFilter.All)).SequenceEqual(Encode(keys))))
            {
                Fail(Rule.WritesRestoreFromOneTimeline, $"the index finds {found.Point} for {moment}, or other keys than at {point}");
            }
        }
        catch (ArchiveException)
        {
            // A reader would replay.
        }

        static IEnumerable<string> Encode(IEnumerable<KeyRecord> keys) => keys.Select(static key => Convert.ToHexString(key.ReadStored()));
    }

    /// <summary>Returns the keys of all spans. Only an emptied store may have one that is incomplete.</summary>
    private HashSet<string> Verify(ArchiveStore store, IReadOnlyList<ArchiveSpan> history)
    {
        var keys = new HashSet<string>();
        foreach (var span in history)
        {
            try
            {
                ArchiveReplay.Verify(store, span, run.Scratch, static _ => { });
                keys.UnionWith(Restore(store, span, new PointInTime()));
            }
            catch (ArchiveException damage)
            {
                if (run.Bucket.EmptiedAt is null)
                {
                    Fail(Rule.WritesRestoreFromOneTimeline, damage.Message);
                }
            }
        }

        return keys;
    }

    private void CheckOwner(uint timeline, HashSet<string> keys)
    {
        var owners = run.Clusters.FindAll(cluster => cluster.Timeline == timeline);
        if (owners.Count > 1)
        {
            Fail(Rule.TimelinesHaveOneCluster, $"{owners[0].Name} and {owners[1].Name} both write timeline {timeline:x8}");
        }

        if (!(owners.Count == 1 ? owners : run.Clusters).Exists(cluster => cluster.PossibleKeys.IsSupersetOf(keys))
            && !(owners is [{ MayLoseTimeline: true } successor] && CannotReadOtherWrites(successor)))
        {
            var writers = keys.Select(static key => key.Split('-')[0]).Distinct();
            Fail(Rule.TimelinesHaveOneCluster, $"timeline {timeline:x8} mixes writes of {string.Join(" and ", writers)}");
        }

        if (run.Founders.GetValueOrDefault(timeline) is { MayLoseTimeline: false } first && !first.PossibleKeys.IsSupersetOf(keys))
        {
            Fail(Rule.TimelinesHaveOneCluster, $"timeline {timeline:x8} of {first.Name} has {keys.Except(first.PossibleKeys).First()}");
        }
    }

    /// <summary>A copy that takes over with a new key cannot see that its original has gone on writing under the old one.</summary>
    private bool CannotReadOtherWrites(BackupCluster successor)
    {
        using var store = run.OpenStore(successor.Archive.KeyFile);
        var history = ArchiveSpan.Read(store, store.ListBases().Where(name => name.Chain.History == successor.Timeline), static _ => { });
        return successor.PossibleKeys.IsSupersetOf(Verify(store, history));
    }

    /// <summary>Restores as an operator would who has only the cluster's current key.</summary>
    private void CheckLatest(BackupCluster cluster)
    {
        using var store = run.OpenStore(cluster.Archive.KeyFile);
        try
        {
            var history = ArchiveSpan.Read(
                store, store.ListBases().Where(name => name.Chain.History == cluster.Timeline),
                static fault => Fail(Rule.WritesRestoreFromOneTimeline, fault));
            var keys = history.Count == 0 ? [] : Restore(store, new PointInTime().FindIn(history), new PointInTime());
            if (cluster.Writes.Find(write => write.AcknowledgedAt is not null && !keys.Contains(write.Key)) is { } lost)
            {
                Fail(Rule.WritesRestoreFromOneTimeline, $"timeline {cluster.Timeline:x8} lacks {lost}");
            }
        }
        catch (ArchiveException damage)
        {
            Fail(Rule.WritesRestoreFromOneTimeline, damage.Message);
        }
    }

    /// <summary>Apart from the cluster's own, only the timeline of a clone has its writes: those that the clone began with.</summary>
    private void CheckSingleTimeline(BackupCluster cluster, Dictionary<uint, HashSet<string>> keys)
    {
        foreach (var (timeline, found) in keys.Where(timeline => timeline.Key != cluster.Timeline && !cluster.MayLoseTimeline))
        {
            var clones = run.Clusters.FindAll(other => other != cluster && (other.Timeline == timeline || other.MayLoseTimeline));
            if (cluster.Writes.Find(write => found.Contains(write.Key) && !clones.Exists(clone => clone.PossibleKeys.Contains(write.Key)))
                is { } twice)
            {
                Fail(Rule.WritesRestoreFromOneTimeline, $"{twice} is in timeline {timeline:x8}, and in {cluster.Timeline:x8}");
            }
        }
    }

    /// <summary>Half of the times are the first at which some write must be there.</summary>
    private TimeSpan DrawTime(BackupCluster cluster) => random.Percent(50) && random.Pick(cluster.Writes).AcknowledgedAt is { } at
        ? at + Tolerance + TimeSpan.FromMilliseconds(1)
        : random.Between(cluster.StartedAt, run.QuietSince);

    private void CheckTime(ArchiveStore store, BackupCluster cluster, IReadOnlyList<ArchiveSpan> history, TimeSpan time)
    {
        var moment = new PointInTime { Time = run.TrueClock.UtcAt(time), MayBeEarly = run.Mistake == BackupMistake.TrustLateTimes };
        HashSet<string> keys;
        try
        {
            keys = Restore(store, moment.FindIn(history), moment);
        }
        catch (ArchiveException)
        {
            TimesRefused++;
            return;
        }

        TimesRestored++;
        if (cluster.Writes.Find(write => write.AcknowledgedAt < time - Tolerance && !keys.Contains(write.Key)) is { } missing)
        {
            Fail(Rule.RestoreToATimeHasEarlierWrites, $"a restore to {time} lacks {missing}");
        }

        if (!cluster.HadClockBehind
            && cluster.Writes.Find(write => write.SentAt > time + Tolerance && keys.Contains(write.Key)) is { } late)
        {
            Fail(Rule.RestoreToATimeHasEarlierWrites, $"a restore to {time} has {late}");
        }
    }

    private HashSet<string> Restore(ArchiveStore store, ArchiveSpan span, PointInTime moment)
    {
        using var replay = ArchiveReplay.Open(store, span, moment, run.Scratch, static _ => { });
        var v3 = (V3Result.Found)replay.V3Store.Range(new RangeRequest(new KeyRange(new byte[1], new byte[1])));
        CheckIndex(store, span, moment, replay.Point, v3.Keys);
        return
        [
            .. v3.Keys.Select(static record => Encoding.UTF8.GetString(record.Key)),
            .. (replay.V2Store.Peek(KeySpaces.Client)?.Children ?? []).Select(static node => Encoding.UTF8.GetString(node.Path.Name)),
        ];
    }
}
