namespace Netcd.Server.Backup.Archive;

/// <summary>Walks the writes after a base, and decides which of them came before a time. Every call blocks.</summary>
internal sealed class LogCursor(
    ArchiveStore archive, ArchiveSpan span, BaseName start, BaseManifest manifest, SegmentPath segments, ISegmentSource source)
{
    private readonly RollbackTimes _rollbacks = new(archive, span.Chain);
    private readonly EntryMark _baseMark = manifest.Point.Mark;
    private Stack<LogSegmentName> _path = [];
    private ChainHead _head = manifest.Head;
    private LogSegment? _segment;
    private int _position;

    /// <summary>The last write that it has passed, as that was recorded, but with the time by which it was certainly made.</summary>
    public ArchivePoint Point { get; private set; } = span.Clocks.Correct(manifest.Point);

    /// <summary>The segment that ends with that write; null if none does.</summary>
    public LogSegment? EndedSegment => _position == _segment?.Entries.Count ? _segment : null;

    /// <summary>What it reports at the end of the span; null for nothing.</summary>
    public string? DamageAfterEnd { get; set; }

    /// <summary>Returns the next write as it is stored; null at the end of the span.</summary>
    /// <exception cref="ArchiveException">Its segment is missing or damaged.</exception>
    public ArchivedEntry? FindNext()
    {
        while (true)
        {
            for (; _position < _segment?.Entries.Count; _position++)
            {
                var next = _segment.Entries[_position];
                if (next.Entry.Index > Math.Max(start.Index, Point.Id.Index))
                {
                    return next;
                }

                if (next.Entry.Index == _baseMark.Index && next.Point.Mark != _baseMark)
                {
                    throw new ArchiveException($"The backup's object {start.ManifestName} has another cluster's writes.");
                }
            }

            if (_head.Last.Id.Index >= span.Last.Id.Index || Point.Id.Index >= span.Last.Id.Index)
            {
                return DamageAfterEnd is null ? null : throw new ArchiveException(DamageAfterEnd);
            }

            ReadNextSegment();
        }
    }

    /// <summary>Passes the write that <see cref="FindNext"/> has returned, unless it was made after a point in time.</summary>
    /// <exception cref="ArchiveException">It may have been made before or after that time. The walk has ended.</exception>
    public bool TryPass(ArchivedEntry stored, PointInTime until)
    {
        var next = span.Clocks.Correct(stored);
        if (next.Point.Time > until.Time)
        {
            RequireLater(next, until);
            return false;
        }

        Point = next.Point;
        _position++;
        return true;
    }

    private void RequireLater(ArchivedEntry next, PointInTime until)
    {
        var known = Point with { TimeMs = Math.Max(Point.TimeMs, next.EarliestMs) };
        if (until.Time > known.Time && !until.MayBeEarly)
        {
            var cause = span.Clocks.Doubts(next.Entry.Index)
                ? "were timed by a clock that may be wrong"
                : "were uploaded by a member that applied them late, as after a restart";
            var end = SkipLateWrites(next.Point);
            throw new ArchiveException(
                $"The backup cannot tell which writes came before {until}: those between {known.TimeText} and {end.TimeText} "
                    + $"{cause}. Give one of these two times, or --revision or --v2-index; \"netcdctl archive changes\" lists the writes.");
        }
    }

    /// <summary>Returns the last of the writes that have arrived late together. The walk cannot continue afterwards.</summary>
    /// <remarks>They arrive in parts. At the time of an earlier part, the cluster may have had the later parts for long.</remarks>
    private ArchivePoint SkipLateWrites(ArchivePoint first)
    {
        var end = first;
        try
        {
            for (; FindNext() is { } stored && span.Clocks.Correct(stored) is var late
                && late.EarliestMs < end.TimeMs - ClockRun.ToleranceMs; _position++)
            {
                end = late.Point;
            }
        }
        catch (ArchiveException)
        {
            // No later point can be restored.
        }

        return end;
    }

    private void ReadNextSegment()
    {
        if (_path.Count == 0)
        {
            _path = segments.Find(_head.Last.Id.Index, FindNextStop());
            source.Expect(_path.Select(segments.ObjectOf));
        }

        if (!_path.TryPeek(out var name) || name.First > _head.NextIndex)
        {
            throw Missing();
        }

        var segment = source.Read(name, _head.Last.Mark);
        if (segment.Head.NextIndex <= _head.NextIndex)
        {
            throw Missing(); // A name of version 1 does not say where its segment ends.
        }

        if (!segment.Continues(_head.Last.Mark))
        {
            throw new ArchiveException($"The backup's object {name} does not follow {_head.Last}.");
        }

        _path.Pop();
        _segment = name.IsVersion1 ? _rollbacks.Correct(segment) : segment;
        _position = 0;
        _head = segment.Head;

        ArchiveException Missing() => new($"The backup's segment with index {_head.NextIndex} of chain {span.Chain} is missing.");
    }

    /// <summary>Returns the head of the next base, or the span's end. So a walk lists only the segments between two bases.</summary>
    private ChainHead FindNextStop() => span.Bases.Where(name => name.Index > Math.Max(start.Index, _head.Last.Id.Index))
        .Select(name => archive.FindUsable([name], onFault: static _ => { })?.Manifest.Head)
        .FirstOrDefault(head => head?.NextIndex > _head.NextIndex) ?? span.End;
}
