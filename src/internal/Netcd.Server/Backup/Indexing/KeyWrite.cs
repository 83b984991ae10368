using Netcd.Mvcc;
using Netcd.Mvcc.Requests;

namespace Netcd.Server.Backup.Indexing;

/// <summary>A put, a deletion or a revocation in the log, without its value.</summary>
/// <param name="Key">The key, or the first of a range. Empty for a revocation.</param>
/// <param name="Kind">What it does.</param>
/// <param name="Entry">The index of its entry.</param>
/// <param name="Revision">The revision after that entry, and its position among the entry's writes.</param>
internal readonly record struct KeyWrite(byte[] Key, WriteKinds Kind, ulong Entry, Revision Revision) : IKeyRow<KeyWrite>
{
    /// <summary>Sorts by keys, and the writes of one key by time.</summary>
    public static Comparer<KeyWrite> KeyOrder { get; } = Comparer<KeyWrite>.Create(static (left, right) =>
        left.Key.AsSpan().SequenceCompareTo(right.Key) is not 0 and var order ? order : left.Position.CompareTo(right.Position));

    /// <summary>The end of a deleted range, as in a request; empty for one key.</summary>
    public byte[] End { get; init; } = [];

    /// <summary>The lease of a put, or the one that is revoked.</summary>
    public long Lease { get; init; }

    /// <summary>The length of a put's value.</summary>
    public int Bytes { get; init; }

    /// <summary>Whether it may change other keys than <see cref="Key"/>.</summary>
    public bool IsWide => End.Length > 0 || Kind.HasFlag(WriteKinds.Revocation);

    public (ulong Entry, long Sub) Position => (Entry, Revision.Sub);

    public KeyRange Range => new(Key, End);

    public static KeyWrite Read(BinaryReader input) => new(
        input.ReadKey(), (WriteKinds)input.ReadByte(), (ulong)input.Read7BitEncodedInt64(),
        new Revision(input.Read7BitEncodedInt64(), input.Read7BitEncodedInt64()))
    {
        Lease = input.Read7BitEncodedInt64(),
        Bytes = input.Read7BitEncodedInt(),
        End = input.ReadKey(),
    };

    public void Write(BinaryWriter output)
    {
        output.WriteKey(Key);
        output.Write((byte)Kind);
        foreach (var number in (ReadOnlySpan<long>)[(long)Entry, Revision.Main, Revision.Sub, Lease, Bytes])
        {
            output.Write7BitEncodedInt64(number);
        }

        output.WriteKey(End);
    }

    /// <summary>Returns what it makes of a key that it names, or of any key if it is a revocation. Null is one that is absent.</summary>
    public IndexedKey? ApplyTo(IndexedKey? before)
    {
        var isUnsure = Kind.HasFlag(WriteKinds.Unsure);
        if (!Kind.HasFlag(WriteKinds.Put))
        {
            var isSpared = Kind.HasFlag(WriteKinds.Revocation) && (before?.IsUnsure == true || before?.Lease != Lease);
            return isSpared || before is not { } deleted ? before
                : isUnsure ? deleted with { IsUnsure = true }
                : null;
        }

        var old = before.GetValueOrDefault();
        var keepsValue = Kind.HasFlag(WriteKinds.KeepsValue);
        return new IndexedKey(
            Key, Revision, before?.CreateRevision ?? Revision.Main, old.Version + 1,
            Kind.HasFlag(WriteKinds.KeepsLease) ? old.Lease : Lease, keepsValue ? old.Bytes : Bytes)
        {
            Value = keepsValue ? old.Value : (Entry, Revision),
            IsUnsure = isUnsure || old.IsUnsure || (keepsValue && before is null),
        };
    }
}

/// <summary>What a <see cref="KeyWrite"/> does. The values are stored.</summary>
[Flags]
internal enum WriteKinds
{
    /// <summary>It deletes a key or a range.</summary>
    None = 0,
    Put = 1,
    Revocation = 2,
    KeepsValue = 4,
    KeepsLease = 8,

    /// <summary>The log does not show whether it was executed.</summary>
    Unsure = 16,
}
