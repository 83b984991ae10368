using System.Runtime.InteropServices;

namespace Netcd.Mvcc.Records;

/// <summary>A reference to one stored version of a key. Its bytes stay valid as long as this value is held.</summary>
/// <remarks>
/// The header has five words: the address of the key's previous version, the main revision, the main revision of its next version (0
/// for none), the sub revision with the length, and a jump pointer with its level.
/// </remarks>
public readonly struct KeyRecord
{
    internal const int HeaderWords = 5;
    private const int WordBytes = sizeof(long);
    private const long TombstoneFlag = long.MinValue;
    private const int JumpLevelShift = 24; // An offset in a block needs 15 of the 32 low bits of an address.
    private const long JumpLevelMask = 0xffL << JumpLevelShift;

    private readonly long[] _words;
    private readonly int _start;

    internal KeyRecord(long[] words, int start)
    {
        _words = words;
        _start = start;
    }

    public Revision Revision => new(Main, (uint)_words[_start + 3]);

    /// <summary>Whether this record deletes the key.</summary>
    public bool IsTombstone => _words[_start + 3] < 0;

    /// <summary>The encoded <c>mvccpb.KeyValue</c>, as in etcd's database and responses.</summary>
    public ReadOnlySpan<byte> Stored =>
        MemoryMarshal.AsBytes(_words.AsSpan(_start + HeaderWords))[..StoredBytes];

    public ReadOnlySpan<byte> Key => KeyValueFields.KeyOf(Stored);

    public KeyValueFields Fields => KeyValueFields.Read(Stored);

    internal long Main => _words[_start + 1];

    /// <summary>The address of the key's previous record, which may have been compacted.</summary>
    internal ref long Previous => ref _words[_start];

    /// <summary>
    /// The address of the version 2^<see cref="JumpLevel"/> - 1 steps back; 0 for none. These skew-binary jump pointers (Myers, 1983)
    /// find any version in O(log n) steps. A compaction does not update them, so the target may be gone.
    /// </summary>
    internal long Jump => _words[_start + 4] & ~JumpLevelMask;

    internal int JumpLevel => (int)((_words[_start + 4] & JumpLevelMask) >> JumpLevelShift);

    /// <summary>The main revision of the key's next record, or 0 while this is the newest.</summary>
    internal ref long ReplacedAt => ref _words[_start + 2];

    /// <summary>The number of records that this one made stale: the value it replaced, and itself if it is a tombstone.</summary>
    internal int StaleCount => Previous == 0 ? (IsTombstone ? 1 : 0) : IsTombstone ? 2 : Fields.Version > 1 ? 1 : 0;

    internal int Words => WordsFor(StoredBytes);

    private int StoredBytes => (int)(_words[_start + 3] >> 32) & int.MaxValue;

    internal static int WordsFor(int storedBytes) => HeaderWords + (storedBytes + WordBytes - 1) / WordBytes;

    /// <summary>
    /// Whether the record survives a compaction at <paramref name="compacted"/>. A tombstone at exactly that revision does, for watches
    /// that resume there. etcd 3.4.23 drops it; later versions keep it, as netcd does.
    /// </summary>
    internal bool Survives(long compacted) => Main >= compacted || IsNewestAt(compacted);

    /// <summary>
    /// Whether this record holds the key's value at <paramref name="revision"/>, which must not be older than the record.
    /// </summary>
    internal bool IsNewestAt(long revision) => !IsTombstone && Volatile.Read(ref ReplacedAt) is var next && (next == 0 || next > revision);

    internal void Write(long previous, Revision revision, bool isTombstone, in KeyValueFields fields, int storedBytes)
    {
        Previous = previous;
        _words[_start + 1] = revision.Main;
        ReplacedAt = 0;
        _words[_start + 4] = 0;
        _words[_start + 3] = ((long)storedBytes << 32) | (uint)revision.Sub | (isTombstone ? TombstoneFlag : 0);
        fields.WriteTo(MemoryMarshal.AsBytes(_words.AsSpan(_start + HeaderWords))[..storedBytes]);
    }

    /// <summary>Sets the jump pointer, before the index makes the record visible.</summary>
    internal void SetJump(long address, int level) => _words[_start + 4] = address | ((long)level << JumpLevelShift);

    /// <summary>Copies the record into its own array.</summary>
    internal KeyRecord Copy() => new(_words.AsSpan(_start, Words).ToArray(), start: 0);

    internal void CopyTo(Span<long> target) => _words.AsSpan(_start, Words).CopyTo(target);
}
