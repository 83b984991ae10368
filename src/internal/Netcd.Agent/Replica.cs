using System.Buffers;
using System.Collections.Immutable;
using Netcd.Mvcc;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Compaction;
using Netcd.Mvcc.History;
using Netcd.Mvcc.Requests;
using Netcd.Raft.Log;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;
using Netcd.Wire;

namespace Netcd.Agent;

/// <summary>The agent's copy of etcd's data. It turns revisions into log entries, and applies them as a restore will.</summary>
/// <remarks>
/// An entry is kept only if its result equals etcd's events, so every point is a state that etcd had. One thread at a time may change the
/// copy, and it blocks. After an exception or a difference, only <see cref="TakeEntries"/> is of use.
/// </remarks>
/// <param name="log">The stores.</param>
/// <param name="last">The entry that they end with.</param>
/// <param name="turn">Numbers the entries.</param>
/// <param name="options">The settings.</param>
internal sealed class Replica(LogReplay log, ArchivedEntry last, AgentTurn turn, AgentOptions options) : IDisposable
{
    /// <summary>The TTL of a lease that had ended before the agent could ask for it.</summary>
    public const long EndedLeaseTtlSeconds = 5;

    /// <summary>etcd has applied its own minimum already.</summary>
    public const long LeaseTtlSecondsMin = 1;

    public static readonly KeyRange AllKeys = new(new byte[] { 0 }, new byte[] { 0 });

    private const long BytesPerCompaction = 256 * 1024 * 1024;
    private const long OverlapBytesMax = 4 * 1024 * 1024;
    private const int OverlapChangesMax = 10_000;

    private List<ArchivedEntry> _entries = [];
    private CompactedHistory? _unreleased;
    private (long Changes, long Bytes) _uncompacted = (options.ChangesPerCompaction, 0); // A snapshot brings all of etcd's old revisions.

    public MvccReader Store => log.V3Store;

    public long Revision => Store.CurrentRevision;

    public ArchivedEntry Last { get; private set; } = last;

    public ClockReading LastTime => new(Last.Point.TimeMs, Last.Clock);

    /// <summary>The highest count that etcd is known to have reached.</summary>
    public RaftCount Raft { get; private set; } = RaftCount.Of(last.Point);

    /// <summary>No later revision was acknowledged before this time.</summary>
    public long CompleteUntilMs { get; private set; } = last.EarliestMs;

    /// <summary>The size of the entries that <see cref="TakeEntries"/> would return.</summary>
    public long EntryBytes { get; private set; }

    /// <inheritdoc cref="V3Data.StorageVersion"/>
    public Version? StorageVersion => log.State.Cluster.View.ParsedVersion;

    /// <summary>Applies the next revision. Returns false if the result differs from the events.</summary>
    /// <param name="events">All its events.</param>
    /// <param name="ttls">The TTL of each lease in them; 0 for one that has ended.</param>
    /// <param name="time">It was made by this time.</param>
    public bool TryApply(ReadOnlySpan<EtcdEvent> events, IReadOnlyDictionary<long, long> ttls, ClockReading time)
    {
        foreach (var change in events)
        {
            if (change.Fields.Lease is not 0 and var lease)
            {
                Grant(lease, ttls[lease], time);
            }
        }

        // Nobody knows who wrote. By this rule, the requests of a nested transaction need no user.
        var request = new TxnRequest([], [new TxnRequest([], RequestsFor(events), [])], []);
        var header = V3CommandCodec.HeaderOf(requestId: 0, caller: default, ApplyRules.SkipsNestedPermissions);
        var revision = Revision + 1;
        var entry = Apply(V3CommandCodec.Encode(request, header), time);
        var changes = ReadChanges(revision);
        if (!AreSame(changes, events))
        {
            return false;
        }

        Keep(entry);
        _uncompacted = (_uncompacted.Changes + events.Length, _uncompacted.Bytes + entry.Bytes);

        // No event reports the end of a lease. If one without keys is still alive, its next key brings it back.
        foreach (var lease in changes.Select(static change => change.Previous?.Header.Lease ?? 0).Distinct().ToList())
        {
            RevokeIfEmpty(lease, time);
        }

        return true;
    }

    /// <summary>Whether a revision that the copy has consists of these events. One that it has compacted passes.</summary>
    public bool Has(long revision, ReadOnlySpan<EtcdEvent> events) =>
        revision <= Store.CompactedRevision || AreSame(ReadChanges(revision), events);

    /// <summary>Takes note of a read that has seen no later revision.</summary>
    public void Confirm(Confirmation read)
    {
        Invariant.Holds(read.Revision <= Revision);
        CompleteUntilMs = read.Time.Ms;
        Raft = Raft.Max(read.Raft);
    }

    /// <summary>Adds an entry that changes nothing. It records that the last revision was still the newest at a time.</summary>
    public void AddEmpty(ClockReading time) => Keep(Apply(data: default, time));

    /// <summary>Replaces the users and roles. Returns false, and keeps no entry, if no entries lead to that state.</summary>
    public bool TrySetUsers(V3AuthState wanted, ClockReading time)
    {
        if (UserChanges.AreSame(Store.Auth, wanted))
        {
            return true;
        }

        // They share one time and one segment, so no restore ends between them.
        var entries = UserChanges.Between(Store.Auth, wanted).Select(change => Apply(
            V3CommandCodec.Encode(
                requestId: 0, change.Kind, V3AuthCodec.EncodeChange(change), V3Identity.Leader, ApplyRules.StoresInvalidPermissions),
            time)).ToList();
        if (!UserChanges.AreSame(Store.Auth, wanted))
        {
            return false;
        }

        entries.ForEach(Keep);
        return true;
    }

    /// <summary>Returns the revision from which a new watch repeats the last changes.</summary>
    public long FindOverlap()
    {
        var first = Math.Max(Store.CompactedRevision + 1, 2); // Revision 1 is the empty store.
        for (var count = options.OverlapRevisions; count > 1; count /= 2)
        {
            var start = Math.Max(Revision - count + 1, first);
            if (Store.TryReadChanges(AllKeys, start, count, withPrevious: false, OverlapChangesMax, out var batch)
                && batch?.Changes.Sum(static change => (long)change.Record.StoredBytes) <= OverlapBytesMax)
            {
                return start;
            }
        }

        return Math.Max(Revision, first);
    }

    /// <summary>Bounds the memory and the disk that old revisions take. The backup still has each of them.</summary>
    public void CompactIfDue()
    {
        if ((_uncompacted.Changes >= options.ChangesPerCompaction || _uncompacted.Bytes >= BytesPerCompaction)
            && FindOverlap() - 1 is > 1 and var revision && revision > Store.CompactedRevision)
        {
            Keep(Apply(V3CommandCodec.EncodeCompaction(requestId: 0, revision), LastTime));
            _uncompacted = default;
        }

        if (_unreleased is null && Store.CompactedRevision > log.ReleasedRevision)
        {
            _unreleased = log.State.V3Store.FreezeCompaction();
        }

        if (_unreleased is { Readers.AreGone: true } history)
        {
            log.Release(history, Last.Entry.Index);
            _unreleased = null;
        }
    }

    /// <summary>Returns the entries since the last call.</summary>
    public List<ArchivedEntry> TakeEntries()
    {
        var taken = _entries;
        (_entries, EntryBytes) = ([], 0);
        return taken;
    }

    public BaseImage Freeze() => BaseImage.Of(log.State, Last.Entry.Id, Last);

    public void Dispose() => log.Dispose();

    private static bool AreSame(IReadOnlyList<MvccChange> changes, ReadOnlySpan<EtcdEvent> events)
    {
        var areSame = changes.Count == events.Length;
        for (var i = 0; areSame && i < events.Length; i++)
        {
            var own = changes[i].Record.ReadFields();
            var other = events[i].Fields;
            areSame = changes[i].Record.IsTombstone == events[i].IsDeletion && own.Key.SequenceEqual(other.Key)
                && (events[i].IsDeletion || (own.Value.SequenceEqual(other.Value)
                    && (own.CreateRevision, own.Version, own.Lease) == (other.CreateRevision, other.Version, other.Lease)));
        }

        return areSame;
    }

    private IReadOnlyList<MvccChange> ReadChanges(long revision) =>
        revision <= Revision ? Store.ReadChanges(AllKeys, revision, revisionsMax: 1, withPrevious: true)?.Changes ?? [] : [];

    private ImmutableArray<MvccRequest> RequestsFor(ReadOnlySpan<EtcdEvent> events)
    {
        if (FindDeletedRange(events) is { } range)
        {
            return [new DeleteRangeRequest(range, WithPrevious: false)];
        }

        var requests = ImmutableArray.CreateBuilder<MvccRequest>(events.Length);
        foreach (var change in events)
        {
            requests.Add(change.IsDeletion
                ? new DeleteRangeRequest(KeyRange.Of(change.Key), WithPrevious: false)
                : new PutRequest { Key = change.Key, Value = change.Value, Lease = change.Fields.Lease });
        }

        return requests.MoveToImmutable();
    }

    /// <summary>Returns the range if the events delete all keys of one, in order. So a million deletions make a small entry.</summary>
    private KeyRange? FindDeletedRange(ReadOnlySpan<EtcdEvent> events)
    {
        for (var i = 0; i < events.Length; i++)
        {
            var isInOrder = i == 0 || events[i - 1].Fields.Key.SequenceCompareTo(events[i].Fields.Key) < 0;
            if (events.Length == 1 || !events[i].IsDeletion || !isInOrder)
            {
                return null;
            }
        }

        var range = new KeyRange(events[0].Key, (byte[])[.. events[^1].Fields.Key, 0]);
        var found = (V3Result.Found)Store.Range(new RangeRequest(range) { CountOnly = true });
        return found.Count == events.Length ? range : null;
    }

    private void Grant(long lease, long ttlSeconds, ClockReading time)
    {
        if (ttlSeconds != 0 && Store.Leases.TryFind(lease, out var known) && known.TtlSeconds != ttlSeconds)
        {
            RevokeIfEmpty(lease, time); // A client has used the ID again.
        }

        if (!Store.Leases.TryFind(lease, out _))
        {
            var request = new ArrayBufferWriter<byte>();
            new ProtoWriter(request).Varint(field: 1, (ulong)(ttlSeconds == 0 ? EndedLeaseTtlSeconds : ttlSeconds));
            new ProtoWriter(request).Varint(field: 2, (ulong)lease);
            Keep(Apply(V3CommandCodec.Encode(requestId: 0, EntryKind.LeaseGrant, request.WrittenSpan), time));
        }
    }

    private void RevokeIfEmpty(long lease, ClockReading time)
    {
        if (Store.Leases.TryFind(lease, out _) && Store.Leases.CountKeysOf(lease) == 0)
        {
            Keep(Apply(V3CommandCodec.EncodeRevocation(requestId: 0, lease, V3Identity.Leader), time));
        }
    }

    private ArchivedEntry Apply(ReadOnlyMemory<byte> data, ClockReading time)
    {
        var entry = new Entry { Type = EntryType.Normal, Id = new EntryId(Raft.Term, turn.NextIndex(Last.Entry.Index)), Data = data };
        log.Apply(entry, ApplyRules.None, nowNs: 0);
        var point = new ArchivePoint(entry.Id, (ulong)Raft.IndexOverRevision, time.Ms, Revision, V2Index: 0);
        var earliestMs = time.Ms - CompleteUntilMs <= ClockRun.ToleranceMs ? time.Ms : CompleteUntilMs;
        return new ArchivedEntry(entry, point, ApplyRules.None) { EarliestMs = earliestMs, Clock = time.Clock };
    }

    private void Keep(ArchivedEntry entry)
    {
        _entries.Add(entry);
        EntryBytes += entry.Bytes;
        Last = entry;
    }
}
