using System.Buffers.Binary;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>A key of the bucket <c>key</c>, without its mark of a tombstone.</summary>
public readonly record struct RevisionId(long Main, long Sub)
{
    internal const int KeyBytesMax = KeyBytes + 1;

    private const int KeyBytes = 17;

    internal RevisionId Next => this with { Sub = Sub + 1 };

    internal bool IsBefore(RevisionId other) => Main < other.Main || (Main == other.Main && Sub < other.Sub);

    /// <summary>Returns null if the bytes are no revision.</summary>
    internal static RevisionId? Read(ReadOnlySpan<byte> key, out bool isTombstone)
    {
        isTombstone = key is [.., (byte)'t'] && key.Length == KeyBytesMax;
        return (key.Length == KeyBytes || isTombstone) && key[sizeof(long)] == '_'
            && BinaryPrimitives.ReadInt64BigEndian(key[(sizeof(long) + 1)..]) is >= 0 and <= int.MaxValue and var sub
            ? new RevisionId(BinaryPrimitives.ReadInt64BigEndian(key), sub)
            : null;
    }

    /// <param name="target">At least <see cref="KeyBytesMax"/>.</param>
    /// <param name="isTombstone">Whether to add the mark.</param>
    internal ReadOnlySpan<byte> WriteTo(Span<byte> target, bool isTombstone)
    {
        BinaryPrimitives.WriteInt64BigEndian(target, Main);
        target[sizeof(long)] = (byte)'_';
        BinaryPrimitives.WriteInt64BigEndian(target[(sizeof(long) + 1)..], Sub);
        target[KeyBytes] = (byte)'t';
        return target[..(isTombstone ? KeyBytesMax : KeyBytes)];
    }
}
