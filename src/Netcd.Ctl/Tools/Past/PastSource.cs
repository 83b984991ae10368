using Google.Protobuf;
using Grpc.Core;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Reading;
using Netcd.Store.V2.Tree;

namespace Netcd.Ctl.Tools.Past;

/// <summary>Where old keys come from: a continuous backup, a snapshot file, or the cluster. It is at one point in time.</summary>
internal abstract class PastSource : IDisposable
{
    /// <summary>Such as "the backup".</summary>
    public abstract string Name { get; }

    /// <summary>Whether it reaches the present, or nearly so. If not, nothing is known of the time after its end.</summary>
    public virtual bool IsCurrent => true;

    /// <summary>Where else to look for what is older than <see cref="Oldest"/>: a sentence after a full stop, or nothing.</summary>
    public virtual string OtherSources => "";

    public PastPoint Oldest { get; protected set; } = PastPoint.Of(revision: 1);

    /// <summary>What <see cref="ReadAsync"/> reads.</summary>
    public PastPoint Point { get; protected set; } = PastPoint.Of(revision: 1);

    /// <summary>The newest revision of a snapshot file, or of the cluster when the command began.</summary>
    public long LastRevision { get; protected set; }

    /// <summary>Finds out which revisions it has. Call it first.</summary>
    /// <param name="note">Gets what it covers. Null for a command that only reads a point in time. A backup always says it.</param>
    public abstract Task OpenAsync(Action<string>? note);

    /// <summary>Goes to what the user has asked for; to the end if that is nothing.</summary>
    /// <param name="pointInTime">What the flags say.</param>
    /// <param name="cluster">Where the cluster stood when the command began. A backup may lag behind it. Null if unknown.</param>
    /// <exception cref="CommandException">The source lacks it.</exception>
    public virtual Task MoveToAsync(PointInTime pointInTime, ClusterPosition? cluster)
    {
        if (pointInTime.Time is not null || pointInTime.V2Index is not null)
        {
            throw CommandException.Usage(
                $"{Name} has neither times nor v2 indexes, which only a continuous backup has. Name the backup with --backup-url, or "
                    + "give --revision; \"netcdctl archive changes\" helps to find it");
        }

        var revision = pointInTime.Revision ?? LastRevision;
        return revision >= Oldest.Revision && revision <= LastRevision
            ? MoveToAsync(PastPoint.Of(revision))
            : throw CommandException.Usage($"{Name} does not have revision {revision}, only {Oldest.Revision} to {LastRevision}"
                + (revision < Oldest.Revision ? OtherSources : ""));
    }

    /// <summary>Goes to a point that it has reported.</summary>
    public virtual Task MoveToAsync(PastPoint point)
    {
        Point = point;
        return Task.CompletedTask;
    }

    /// <summary>Returns keys in order. No compaction can take them any more, and they can be enumerated until the next move.</summary>
    public abstract Task<IEnumerable<KeyValue>> ReadAsync(KeySelection keys);

    /// <summary>The same for a caller that keeps no key, so that the values need not fit into memory. A compaction may end it.</summary>
    public abstract IAsyncEnumerable<KeyValue> StreamAsync(KeySelection keys);

    /// <summary>Returns a v2 key or directory; null if it does not exist. Only a backup has any.</summary>
    public virtual StoreNode? ReadV2(byte[] key) => null;

    /// <summary>Returns the APIs that have keys in a range, if it has more than v3. For v2, that is the first key or directory.</summary>
    public virtual IReadOnlyList<EtcdApi> ListApis(V3KeyRange range) => [];

    /// <summary>Returns the keys that differ at a later point in time, and goes there.</summary>
    public abstract Task<List<KeyDifference>> CompareWithAsync(KeySelection keys, PointInTime later);

    /// <summary>Counts the keys in a range, if that needs no reading of them. Otherwise returns null.</summary>
    public virtual long? Count(V3KeyRange range) => null;

    /// <summary>Returns the first of a few keys that exists; null if none does, as far as the user may see.</summary>
    public virtual Task<ByteString?> FindFirstAsync(IReadOnlyList<ByteString> keys) =>
        FindFirstAsync(keys, async key => (await ReadAsync(KeySelection.Of(V3KeyRange.Of(key)))).Any());

    /// <summary>The same by a request for each key.</summary>
    public static async Task<ByteString?> FindFirstAsync(IReadOnlyList<ByteString> keys, Func<ByteString, Task<bool>> exists)
    {
        foreach (var key in keys)
        {
            try
            {
                if (await exists(key))
                {
                    return key;
                }
            }
            catch (NetcdV3Exception refused) when (refused.Status == StatusCode.PermissionDenied)
            {
                // The user may still read the other keys.
            }
        }

        return null;
    }

    /// <summary>Returns the seconds for which a lease was granted; null if that is unknown.</summary>
    public abstract long? TtlOf(long lease);

    /// <summary>Visits the changes after its point, until <paramref name="visit"/> returns false. Move before the next read.</summary>
    public abstract Task ReadLaterAsync(KeySelection keys, Func<PastChange, bool> visit);

    /// <summary>Visits all changes in periods, the newest period first. It yields the start of each, and is then at its end.</summary>
    /// <param name="keys">The keys whose changes are visited.</param>
    /// <param name="visit">Gets each change.</param>
    /// <param name="neededSince">Gets the end of the next period, and returns how far back the caller will read at least.</param>
    public virtual async IAsyncEnumerable<PastPoint> ReadPeriodsAsync(
        KeySelection keys, Action<PastChange> visit, Func<DateTimeOffset, DateTimeOffset> neededSince)
    {
        await ListAllAsync(keys, visit);
        await MoveToAsync(PastPoint.Of(LastRevision));
        yield return Oldest;
    }

    /// <summary>Visits the changes that a request asks for. Returns a sentence for each part of its period that is missing.</summary>
    /// <remarks>The visitor returns whether a change is a part of the answer. If none is, it may get the same changes again.</remarks>
    /// <exception cref="IOException">There is no change, but a part is missing; or the period goes beyond the end.</exception>
    public virtual async Task<IReadOnlyList<string>> ListChangesAsync(PastRequest request, KeySelection keys, Func<PastChange, bool> visit)
    {
        await ListAllAsync(keys, change => visit(change));
        return [];
    }

    public abstract void Dispose();

    private async Task ListAllAsync(KeySelection keys, Action<PastChange> visit)
    {
        await MoveToAsync(Oldest);
        await ReadLaterAsync(keys, change =>
        {
            visit(change);
            return true;
        });
    }
}
