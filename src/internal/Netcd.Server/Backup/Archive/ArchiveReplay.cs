using System.Buffers;
using System.Diagnostics;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Disk.Objects;
using Netcd.Mvcc;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Raft.Log;
using Netcd.Server.Backup.Archiving;
using Netcd.Server.Backup.Indexing;
using Netcd.Server.Cluster;
using Netcd.Store.V2;
using Netcd.Wire;

namespace Netcd.Server.Backup.Archive;

/// <summary>Rebuilds the stores of a cluster from a base and the segments after it, one write at a time.</summary>
public sealed class ArchiveReplay : IDisposable
{
    private readonly ArchiveStore _archive;
    private readonly ArchiveSpan _span;
    private readonly BaseName _base;
    private readonly LogReplay _replay;
    private readonly Action<long> _onRead;
    private readonly SegmentDownloads _downloads;
    private readonly LogCursor _log;
    private readonly long _leaseTtlSecondsMin;
    private readonly bool _isVerifying;
    private Entry? _last;
    private bool _ownsStores = true;

    private ArchiveReplay(
        ArchiveStore archive, ArchiveSpan span, (BaseName, BaseManifest) start, ScratchPlace near, Action<long> onRead,
        Action<long>? onBase, bool isVerifying)
    {
        var (name, manifest) = start;
        onBase?.Invoke(manifest.Bytes);
        (_archive, _span, _base, _onRead, _isVerifying) = (archive, span, name, onRead, isVerifying);
        _downloads = new SegmentDownloads(archive, onRead);
        _log = new LogCursor(archive, span, name, manifest, new SegmentPath(archive, span.Chain), _downloads);
        _leaseTtlSecondsMin = manifest.LeaseTtlSecondsMin;
        _replay = LogReplay.Open(near, ReadParts(0, manifest.V2Parts), WriteBackend, manifest.LeaseTtlSecondsMin);
        _replay.State.Cluster.LearnersMax = int.MaxValue; // A change that the cluster has rejected is not archived.

        void WriteBackend(IBufferWriter<byte> output)
        {
            foreach (var part in ReadParts(manifest.V2Parts, manifest.Parts))
            {
                output.Write(part.Span);
            }
        }
    }

    /// <summary>The point in time that the stores have.</summary>
    public ArchivePoint Point => _log.Point with { Revision = V3Store.CurrentRevision, V2Index = V2Store.CurrentIndex };

    public V2Store V2Store => _replay.V2Store;

    public MvccReader V3Store => _replay.V3Store;

    public ClusterView Cluster => _replay.State.Cluster.View;

    /// <summary>The v3 user of the last write; empty if it had none.</summary>
    public string User =>
        _last is { Type: EntryType.Normal } entry ? AuthName.Decode(EntryEnvelope.Decode(entry.Data).Header.UserName.Span) : "";

    /// <summary>What a cluster inherits that is restored from this point.</summary>
    public ParentTimeline AsParent => new(_span.Chain.TimelineId, Point.Id);

    /// <summary>Rebuilds a point in time.</summary>
    /// <param name="archive">The archive.</param>
    /// <param name="span">The span that has the point in time.</param>
    /// <param name="pointInTime">The point in time.</param>
    /// <param name="near">A path on a disk with space for the v3 data.</param>
    /// <param name="onRead">Gets the size of each object that was read.</param>
    /// <param name="onBase">Gets the size of a base before it is read.</param>
    /// <exception cref="IOException">An object cannot be read or used.</exception>
    public static ArchiveReplay Open(
        ArchiveStore archive, ArchiveSpan span, PointInTime pointInTime, ScratchPlace near, Action<long> onRead,
        Action<long>? onBase = null)
    {
        ArchiveReplay? replay = null;
        try
        {
            replay = OpenBase(archive, span, pointInTime, near, onRead, onBase);
            while (replay.MoveNext(pointInTime))
            {
                // It applies one write.
            }

            return pointInTime.V2Index is { } index && replay.V2Store.CurrentIndex != index
                ? throw new ArchiveException($"The backup has no moment with {pointInTime}. The nearest is {replay.Point}.")
                : replay;
        }
        catch (Exception failure)
        {
            replay?.Dispose();
            if (failure is not ArchiveException || FindOtherWay(archive, span, pointInTime) is not { } other)
            {
                throw;
            }

            // A caller that moves on must not mistake the end of an earlier chain for that of the span.
            var substitute = Open(archive, other, pointInTime, near, onRead, onBase);
            substitute._log.DamageAfterEnd ??= other.Chain == span.Chain ? null : failure.Message;
            return substitute;
        }
    }

    /// <summary>Rebuilds the last point in time that can be read. The damage is null if that is the end of the span.</summary>
    /// <exception cref="IOException">No base can be used, or the object store fails.</exception>
    public static ArchiveReplay OpenUntilDamage(ArchiveStore archive, ArchiveSpan span, ScratchPlace near, out string? damage)
    {
        var replay = OpenBase(archive, span, new PointInTime(), near, onRead: static _ => { }, onBase: null);
        damage = null;
        try
        {
            while (replay.MoveNext(new PointInTime()))
            {
                // It applies one write.
            }
        }
        catch (ArchiveException fault)
        {
            damage = fault.Message;
        }
        catch
        {
            replay.Dispose();
            throw;
        }

        return replay;
    }

    /// <summary>Restores each base of a span and every write after it, and compares them with what the cluster has recorded.</summary>
    /// <remarks>That includes the index of each base, and the digests of its log.</remarks>
    /// <returns>The number of writes.</returns>
    /// <exception cref="ArchiveException">An object cannot be used, or a result differs.</exception>
    public static long Verify(ArchiveStore archive, ArchiveSpan span, ScratchPlace near, Action<long> onRead, Action<long>? onBase = null)
    {
        var writes = 0L;
        for (var i = 0; i < span.Bases.Count; i++)
        {
            var start = (span.Bases[i], archive.ReadManifest(span.Bases[i]));
            using var replay = new ArchiveReplay(archive, span, start, near, onRead, onBase, isVerifying: true);
            replay.RequireStateOf(span.Bases[i]);
            var index = new IndexCheck(archive, span, span.Bases[i]);
            index.CompareKeys(replay.V3Store);
            replay._downloads.OnSegment = index.Add;
            var next = i + 1 < span.Bases.Count ? span.Bases[i + 1] : (BaseName?)null;
            var end = next is { } name ? archive.ReadManifest(name).Point.Id.Index : ulong.MaxValue;
            while (replay.Point.Id.Index < end && replay.MoveNext(new PointInTime()))
            {
                writes++;
            }

            if (next is { } reached)
            {
                replay.RequireStateOf(reached);
            }

            index.CompareDigests();
            index.CompareKeys(replay.V3Store);
        }

        return writes;
    }

    /// <inheritdoc cref="IndexCheck.FindDamage"/>
    public static string? FindIndexDamage(ArchiveStore archive, BaseName name) => IndexCheck.FindDamage(archive, name);

    /// <summary>
    /// Applies the next write, unless the stores have reached the point in time. Returns false then, and at the end of the span.
    /// </summary>
    /// <exception cref="ArchiveException">The next write may have been made before or after that time. The replay has ended.</exception>
    public bool MoveNext(PointInTime until)
    {
        if (V3Store.CurrentRevision >= until.Revision || V2Store.CurrentIndex >= until.V2Index || FindNext(until) is not { } next
            || !_log.TryPass(next, until))
        {
            return false;
        }

        _replay.Apply(next.Entry, next.DefaultRules, next.AppliedNs);
        _last = next.Entry;
        if (_isVerifying)
        {
            Compare(_log.Point);
        }

        return true;
    }

    /// <summary>Returns the v3 data of this point in time. Do not move on while it is read.</summary>
    public V3Data FreezeV3() => V3Store is { CurrentRevision: <= 1, Leases.Count: 0, Auth.IsUsed: false }
        ? V3Data.None with { StorageVersion = StorageVersion }
        : _replay.FreezeData() with { StorageVersion = StorageVersion };

    public void Dispose()
    {
        _downloads.Dispose();
        if (_ownsStores)
        {
            _replay.Dispose();
        }
    }

    /// <summary>Hands the stores to a writer that continues from this point, and that disposes of them.</summary>
    internal LogReplay TakeLog()
    {
        _ownsStores = false;
        return _replay;
    }

    /// <summary>Freezes both stores for a new base, and gives the least TTL for its manifest. Do not move on while it is read.</summary>
    internal (BaseImage Image, long LeaseTtlSecondsMin) Freeze()
    {
        var last = new ArchivedEntry(new Entry { Type = EntryType.Normal, Id = Point.Id }, Point, ApplyRules.None);
        return (BaseImage.Of(_replay.State, Point.Id, last), _leaseTtlSecondsMin);
    }

    private Version? StorageVersion => _replay.State.Cluster.View is { Features.HasStorageVersion: true } view ? view.ParsedVersion : null;

    /// <summary>After a loss, a later base may have that very revision or index, or the chain before may end with the point.</summary>
    private static ArchiveSpan? FindOtherWay(ArchiveStore archive, ArchiveSpan span, PointInTime wanted)
    {
        if (!wanted.IsChosen || wanted.IsBefore(span.First))
        {
            return null;
        }

        return wanted.Time is null && span.Bases.Skip(1).SkipWhile(name => !IsAtPoint(name)).ToList() is [_, ..] later
            ? span with { Bases = later }
            : span.Previous is { Last: var end } previous && !wanted.IsBefore(previous.First)
                && (wanted.Revision <= end.Revision || wanted.V2Index <= end.V2Index || wanted.Time <= end.Time) ? previous
            : null;

        bool IsAtPoint(BaseName name) => archive.FindUsable([name], onFault: static _ => { })?.Manifest.Point is { } point
            && (point.Revision == wanted.Revision || point.V2Index == wanted.V2Index);
    }

    /// <summary>Loads the newest intact base before a point in time.</summary>
    private static ArchiveReplay OpenBase(
        ArchiveStore archive, ArchiveSpan span, PointInTime pointInTime, ScratchPlace near, Action<long> onRead, Action<long>? onBase)
    {
        foreach (var start in span.ListStarts(archive, pointInTime))
        {
            try
            {
                return new ArchiveReplay(archive, span, start, near, onRead, onBase, isVerifying: false);
            }
            catch (ArchiveException) when (start.Name != span.Bases[0])
            {
                // The segments after an earlier base lead to the same state.
            }
        }

        throw new UnreachableException("The first base is always tried.");
    }

    /// <summary>The point in time before a damaged segment does not need it.</summary>
    private ArchivedEntry? FindNext(PointInTime until)
    {
        try
        {
            return _log.FindNext();
        }
        catch (ArchiveException damage)
        {
            return until.Time <= Point.Time
                ? null
                : throw new ArchiveException($"{damage.Message} The last moment before it is {Point}: --at {Point.TimeText} restores it.");
        }
    }

    private IEnumerable<ReadOnlyMemory<byte>> ReadParts(int first, int end)
    {
        var names = Enumerable.Range(first, end - first).Select(_base.PartName).ToList();
        using var ahead = new ObjectReadAhead(_archive, names.Select(static name => new ListedObject(name, BaseManifest.PartBytes)))
        {
            TrustsTags = !_isVerifying,
        };
        foreach (var part in names.Select(ahead.Read))
        {
            _onRead(part.Length);
            yield return part;
        }
    }

    private void Compare(ArchivePoint recorded)
    {
        if ((recorded.Revision != 0 && recorded.Revision != Point.Revision) || (recorded.V2Index != 0 && recorded.V2Index != Point.V2Index))
        {
            throw new ArchiveException($"The restore arrives at {Point}, and the cluster has recorded {recorded}.");
        }

        if (_log.EndedSegment is { ChangeHash: not 0 } segment
            && StateHashes.OfChanges(V3Store, segment.Previous, recorded) is not 0 and var hash && hash != segment.ChangeHash)
        {
            throw new ArchiveException($"The restored changes up to {recorded} differ from those that the cluster has recorded.");
        }
    }

    private void RequireStateOf(BaseName name)
    {
        var manifest = _archive.ReadManifest(name);
        var buckets = _replay.State.Freeze().ReplicatedBuckets;
        if (StateHashes.OfState(StateHashes.V2RootsOf(V2Store), buckets, CancellationToken.None) != manifest.StateHash)
        {
            throw new ArchiveException($"The restored state at {manifest.Point} differs from the one that the cluster has recorded.");
        }
    }
}
