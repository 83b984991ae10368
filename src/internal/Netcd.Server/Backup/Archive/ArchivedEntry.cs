using Netcd.Mvcc.Commands;
using Netcd.Raft.Log;

namespace Netcd.Server.Backup.Archive;

/// <summary>A committed entry that may have changed a store.</summary>
/// <param name="Entry">The entry.</param>
/// <param name="Point">The state after it.</param>
/// <param name="DefaultRules">The rules that the member has added to it.</param>
internal sealed record ArchivedEntry(Entry Entry, ArchivePoint Point, ApplyRules DefaultRules)
{
    public const long OverheadBytes = 200;

    /// <summary>The write is not older: the time of the point, unless the member applied it late. 0 if unknown.</summary>
    public long EarliestMs { get; init; } = Point.TimeMs;

    /// <summary>The <see cref="ClockRun.Clock"/> of both times. Only in memory.</summary>
    public uint Clock { get; init; }

    /// <summary>Whether it was read from the WAL and may have changed nothing, so that other members lack it. Only in memory.</summary>
    public bool MayBeNoWrite { get; init; }

    /// <summary>The time that a replay gives the v2 store, for the TTLs in its events.</summary>
    public long AppliedNs => Point.TimeMs * 1_000_000;

    /// <summary>What it takes in memory.</summary>
    public long Bytes => BytesOf(Entry);

    /// <summary>Returns it with a time that is not before that of the write before it, if the two clocks agree.</summary>
    public ArchivedEntry NotBefore(long previousMs) => previousMs - Point.TimeMs is > 0 and <= ClockRun.ToleranceMs
        ? this with { Point = Point with { TimeMs = previousMs }, EarliestMs = EarliestMs == Point.TimeMs ? previousMs : EarliestMs }
        : this;

    public static long BytesOf(Entry entry) => entry.Data.Length + OverheadBytes;
}
