using Netcd.Mvcc;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Indexing;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Appends segments to a chain under one claim. Its names are its own, so it needs no conditional write. It blocks.</summary>
internal sealed class ChainWriter(ArchiveStore archive, MvccReader store, OpenChain chain, WriterClaim claim)
{
    /// <summary>A segment whose upload has failed. It may exist all the same, so the next attempt has the same bytes.</summary>
    private (string Name, ReadOnlyMemory<byte> Stored, LogSegment Segment)? _unconfirmed;

    public OpenChain Chain => chain;

    public WriterClaim Claim => claim;

    /// <summary>Whether an original may yet void the claim. Nothing is uploaded until then.</summary>
    public bool IsOnTrial { get; set; } = true;

    /// <summary>The writes of the uploaded segments that may yet get a digest.</summary>
    public DigestQueue Digests { get; } = new();

    /// <summary>Uploads the writes after the head, or else repeats the upload that has failed.</summary>
    public void Append(List<ArchivedEntry> entries)
    {
        Invariant.Holds(!IsOnTrial);
        var (name, stored, segment) = _unconfirmed ??= Seal(entries);
        Invariant.Holds(segment.Head.Segments == chain.Head.Segments + 1);
        archive.Objects.TryCreate(name, stored);
        chain.Head = segment.Head;
        _unconfirmed = null;
        Digests.Add(segment);
    }

    private (string, ReadOnlyMemory<byte>, LogSegment) Seal(List<ArchivedEntry> entries)
    {
        Invariant.Holds(claim.History == chain.Name.History);
        Invariant.Holds(!entries[^1].MayBeNoWrite); // Another member could not go on from it.
        var previous = chain.Head;
        var last = previous.Last.Id;
        var head = previous;
        var timeMs = previous.Last.TimeMs;
        for (var i = 0; i < entries.Count; i++)
        {
            var entry = entries[i].NotBefore(timeMs);
            Invariant.Holds(entry.Entry.Index > last.Index);
            Invariant.Holds(entry.Entry.Term >= last.Term);
            last = entry.Entry.Id;
            entries[i] = entry with { Entry = PasswordScrubber.Scrub(entry.Entry) };
            timeMs = entry.Point.TimeMs;
            if (i == 0 || i == entries.Count - 1 || entry.Clock != entries[i - 1].Clock || entry.Clock != entries[i + 1].Clock)
            {
                head = head with { Clocks = head.ClocksWith(entry) };
            }
        }

        var bytes = entries.Sum(static entry => entry.Bytes);
        head = new ChainHead(entries[^1].Point, previous.Segments + 1, previous.LogBytes + bytes)
        {
            Writer = claim.Writer,
            Clocks = head.Clocks,
        };
        var segment = new LogSegment(head, previous.Last, StateHashes.OfChanges(store, previous.Last, head.Last), entries);
        var name = new LogSegmentName(chain.Name, head.Segments, previous.NextIndex, head.Last.Id.Index, claim.Writer, previous.Writer);
        return ($"{name}", archive.Seal($"{name}", bytes, segment.Write), segment);
    }
}
