using Netcd.Mvcc;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Raft.Log;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Entries;

namespace Netcd.Server.Backup.Indexing;

/// <summary>What a segment does to the v3 keys, as far as that follows from the segment alone.</summary>
/// <remarks>
/// The log has requests, not results. But each entry has the revision after it, and a request that fails changes nothing. So an entry has
/// written exactly if it has raised the revision. Then the branch of a transaction is known, unless both branches write.
/// </remarks>
internal sealed record SegmentWrites(SegmentSummary Summary, IReadOnlyList<KeyWrite> Writes)
{
    private const int WriteOverheadBytes = 100;

    /// <summary>What it takes in memory.</summary>
    public long Bytes { get; } = Writes.Sum(static write => (long)write.Key.Length + write.End.Length + WriteOverheadBytes);

    public static SegmentWrites Of(LogSegment segment)
    {
        var writes = new List<KeyWrite>();
        var before = segment.Previous.Revision;
        var changesV2 = false;
        foreach (var (entry, point, _) in segment.Entries)
        {
            var hasWritten = before != 0 && point.Revision == before + 1;
            if (!hasWritten && LogReplay.ChangesV2Store(entry))
            {
                changesV2 = true;
            }
            else if (before == 0 || point.Revision != before)
            {
                Add(writes, entry, point.Revision, hasWritten);
            }

            before = point.Revision;
        }

        var latestMs = segment.Entries.Max(static entry => entry.Point.TimeMs);
        return new(new SegmentSummary(segment.Head.Writer, segment.Previous, segment.Head.Last, latestMs, changesV2), writes);
    }

    /// <summary>Lists the puts and deletions that an entry may execute. A write's sub revision is its position among them.</summary>
    public static List<(MvccRequest Request, bool IsSure)> ListRequests(Entry entry) => ListRequests(Decode(entry), hasWritten: true);

    private static V3Command? Decode(Entry entry) => DecodedEntry.Guard(entry, static entry => V3CommandCodec.Decode(entry.Data));

    private static void Add(List<KeyWrite> writes, Entry entry, long revision, bool hasWritten)
    {
        var command = Decode(entry);
        if (command is V3Command.Revocation { Lease: not 0 and var lease })
        {
            var kind = WriteKinds.Revocation | FlagIf(!hasWritten, WriteKinds.Unsure);
            writes.Add(new KeyWrite(Key: [], kind, entry.Index, new Revision(revision, Sub: 0)) { Lease = lease });
        }

        foreach (var (position, (request, isSure)) in ListRequests(command, hasWritten).Index())
        {
            var write = new KeyWrite(Key: [], FlagIf(!isSure, WriteKinds.Unsure), entry.Index, new Revision(revision, position));
            writes.Add(request is PutRequest put ? Of(put, write) : Of((DeleteRangeRequest)request, write));
        }
    }

    /// <summary>The key is copied, since a slice would keep the entry's values in memory.</summary>
    private static KeyWrite Of(PutRequest put, KeyWrite write) => write with
    {
        Key = put.Key.ToArray(),
        Kind = write.Kind | WriteKinds.Put | FlagIf(put.IgnoreValue, WriteKinds.KeepsValue)
            | FlagIf(put.IgnoreLease, WriteKinds.KeepsLease),
        Lease = put.Lease,
        Bytes = put.Value.Length,
    };

    private static KeyWrite Of(DeleteRangeRequest delete, KeyWrite write) =>
        write with { Key = delete.Keys.Key.ToArray(), End = delete.Keys.End.ToArray() };

    private static WriteKinds FlagIf(bool condition, WriteKinds flag) => condition ? flag : WriteKinds.None;

    private static List<(MvccRequest Request, bool IsSure)> ListRequests(V3Command? command, bool hasWritten)
    {
        var found = new List<(MvccRequest, bool)>();
        if (command is V3Command.Keys keys)
        {
            Collect(keys.Request, isReached: hasWritten, isOnlyWriter: true, found);
        }

        return found;
    }

    /// <param name="request">A request at any level.</param>
    /// <param name="isReached">Whether it was certainly executed.</param>
    /// <param name="isOnlyWriter">Whether no other request can have raised the revision.</param>
    /// <param name="found">Gets its puts and deletions.</param>
    private static void Collect(MvccRequest request, bool isReached, bool isOnlyWriter, List<(MvccRequest, bool)> found)
    {
        if (request is PutRequest or DeleteRangeRequest)
        {
            found.Add((request, isReached));
        }
        else if (request is TxnRequest txn)
        {
            var branches = txn.Compares.IsEmpty ? txn.Success : txn.Operations;
            var isKnown = txn.Compares.IsEmpty || (isOnlyWriter && !(txn.Success.Any(MayWrite) && txn.Failure.Any(MayWrite)));
            var hasOneWriter = isOnlyWriter && branches.Count(MayWrite) == 1;
            foreach (var operation in branches)
            {
                Collect(operation, isReached && isKnown, hasOneWriter, found);
            }
        }
    }

    private static bool MayWrite(MvccRequest request) =>
        request is PutRequest or DeleteRangeRequest || (request is TxnRequest txn && txn.Operations.Any(MayWrite));
}
