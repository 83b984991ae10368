using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>A key of the bucket <c>key</c>, without its mark of a tombstone.</summary>
public readonly record struct RevisionId(long Main, long Sub)
{
    internal RevisionId Next => this with { Sub = Sub + 1 };

    internal RevisionId Previous => Sub > 0 ? this with { Sub = Sub - 1 } : new(Main - 1, int.MaxValue);

    internal bool IsBefore(RevisionId other) => Main < other.Main || (Main == other.Main && Sub < other.Sub);

    /// <summary>Returns null if the bytes are no revision.</summary>
    internal static RevisionId? Read(ReadOnlySpan<byte> key, out bool isTombstone)
    {
        var read = RevisionKey.Read(key);
        isTombstone = read is { IsTombstone: true };
        return read is { Sub: >= 0 and <= int.MaxValue } revision ? new RevisionId(revision.Main, revision.Sub) : null;
    }

    /// <inheritdoc cref="RevisionKey.WriteTo"/>
    internal ReadOnlySpan<byte> WriteTo(Span<byte> target, bool isTombstone) => new RevisionKey(Main, Sub, isTombstone).WriteTo(target);
}
