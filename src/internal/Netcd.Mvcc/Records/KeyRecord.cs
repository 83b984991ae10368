using System.Runtime.InteropServices;
using Netcd.Mvcc.Values;

namespace Netcd.Mvcc.Records;

/// <summary>A reference to one stored version of a key. A long value is elsewhere, and may need a <see cref="ValuePin"/>.</summary>
/// <remarks>
/// It starts with five words: the address of the key's previous version, the main revision, the main revision of its next version (0
/// for none), the sub revision with the inline length, and a jump pointer with its level. The inline bytes are the encoded
/// <c>mvccpb.KeyValue</c>. If they lack the value, one more word has the whole length and its position in the <see cref="ValueRing"/>.
/// </remarks>
public readonly struct KeyRecord
{
    /// <summary>A value up to this length stays in its record.</summary>
    internal const int InlineValueBytesMax = 64;

    private const int LinkWords = 5;
    private const int WordBytes = sizeof(long);
    private const int FileOverheadBytes = 33; // bbolt's element, and the revision as its key.
    private const int FileIndexBytes = 26;
    private const long TombstoneFlag = long.MinValue;
    private const long ExternalFlag = 1L << 62;
    private const int JumpLevelShift = 24; // An offset in a block needs 15 of the 32 low bits of an address.
    private const long JumpLevelMask = 0xffL << JumpLevelShift;

    private readonly long[] _words;
    private readonly ValueReader _values;
    private readonly int _start;

    internal KeyRecord(long[] words, int start, ValueReader values) => (_words, _start, _values) = (words, start, values);

    public Revision Revision => new(Main, (uint)_words[_start + 3]);

    /// <summary>Whether this record deletes the key.</summary>
    public bool IsTombstone => _words[_start + 3] < 0;

    public ReadOnlySpan<byte> Key => KeyValueFields.KeyOf(Inline);

    /// <summary>All fields but the value.</summary>
    public KeyValueFields Header => KeyValueFields.Read(Inline) with { Value = default };

    /// <summary>The length of the encoded <c>mvccpb.KeyValue</c>, as in etcd's database and responses.</summary>
    public int StoredBytes => IsExternal ? (int)(ValueWord >> 32) : InlineBytes;

    /// <summary>The encoded <c>mvccpb.KeyValue</c>, with its value only if that is short.</summary>
    public ReadOnlySpan<byte> Inline => MemoryMarshal.AsBytes(_words.AsSpan(_start + LinkWords))[..InlineBytes];

    internal long Main => _words[_start + 1];

    /// <summary>Whether the value is not part of <see cref="Inline"/>.</summary>
    public bool IsExternal => (_words[_start + 3] & ExternalFlag) != 0;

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

    /// <summary>What the record takes in the file, and of the quota.</summary>
    internal long FileBytes => FileOverheadBytes + (long)StoredBytes;

    /// <summary>What it takes in its block and in the file's index.</summary>
    internal long MemoryBytes => ((long)Words * WordBytes) + FileIndexBytes;

    internal int Words => WordsFor(InlineBytes, IsExternal);

    private int InlineBytes => (int)((_words[_start + 3] & ~(TombstoneFlag | ExternalFlag)) >> 32);

    private ref long ValueWord => ref _words[_start + Words - 1];

    /// <summary>Makes a record that is in no store. It has its whole value inline.</summary>
    public static KeyRecord Of(Revision revision, in KeyValueFields fields)
    {
        var record = new KeyRecord(new long[WordsFor(fields.StoredBytes, isExternal: false)], start: 0, values: null!); // None is read.
        record.Write(previous: 0, revision, isTombstone: false, fields, fields.StoredBytes, isExternal: false);
        return record;
    }

    /// <summary>Copies the encoded <c>mvccpb.KeyValue</c>.</summary>
    /// <param name="stored">The destination, of <see cref="StoredBytes"/>.</param>
    /// <param name="mayBlock">Whether to wait for the disk.</param>
    /// <returns>False if it would have to wait.</returns>
    public bool TryCopyTo(Span<byte> stored, bool mayBlock) =>
        IsExternal ? _values.TryRead(Revision, (uint)ValueWord, stored, mayBlock) : Inline.TryCopyTo(stored);

    /// <summary>Like <see cref="TryCopyTo"/>, for a key of a long list. The file learns if it has to wait.</summary>
    public bool TryCopyForList(Span<byte> stored, bool mayBlock)
    {
        var isCopied = TryCopyTo(stored, mayBlock: false);
        if (isCopied || !mayBlock)
        {
            return isCopied;
        }

        _values.File?.CountListMiss(Revision);
        return TryCopyTo(stored, mayBlock: true);
    }

    /// <summary>Returns the encoded <c>mvccpb.KeyValue</c>. May wait for the disk.</summary>
    public ReadOnlySpan<byte> ReadStored()
    {
        byte[] buffer = [];
        return ReadStored(ref buffer);
    }

    /// <summary>The same for one of many records. The result is valid until the buffer is used again.</summary>
    public ReadOnlySpan<byte> ReadStored(scoped ref byte[] buffer)
    {
        if (!IsExternal)
        {
            return Inline;
        }

        if (buffer.Length < StoredBytes)
        {
            buffer = GC.AllocateUninitializedArray<byte>(Math.Max(StoredBytes, 2 * buffer.Length));
        }

        var stored = buffer.AsSpan(0, StoredBytes);
        TryCopyTo(stored, mayBlock: true);
        return stored;
    }

    /// <summary>Returns all fields. May wait for the disk.</summary>
    public KeyValueFields ReadFields() => KeyValueFields.Read(ReadStored());

    /// <summary>Copies a part of an external record. Returns false if its value is only in the file.</summary>
    public bool TryCopyFromMemory(int start, Span<byte> part) => _values.Recent.TryCopy(Main, (uint)ValueWord, start, part);

    /// <inheritdoc cref="IValueFile.TryReadUnverified"/>
    internal bool TryCopyUnverified(int start, Span<byte> part, bool mayBlock) =>
        TryCopyFromMemory(start, part) || _values.File?.TryReadUnverified(Revision, start, part, mayBlock) == true;

    internal static int WordsFor(int inlineBytes, bool isExternal) =>
        LinkWords + ((inlineBytes + WordBytes - 1) / WordBytes) + (isExternal ? 1 : 0);

    /// <summary>
    /// Whether the record survives a compaction at <paramref name="compacted"/>. A tombstone at exactly that revision does, for watches
    /// that resume there. etcd 3.4.23 drops it; later versions keep it, as netcd does.
    /// </summary>
    internal bool Survives(long compacted) => Main >= compacted || IsNewestAt(compacted);

    /// <summary>
    /// Whether this record holds the key's value at <paramref name="revision"/>, which must not be older than the record.
    /// </summary>
    internal bool IsNewestAt(long revision) => !IsTombstone && Volatile.Read(ref ReplacedAt) is var next && (next == 0 || next > revision);

    /// <summary>Fills in a new record.</summary>
    internal void Write(long previous, Revision revision, bool isTombstone, in KeyValueFields inline, int inlineBytes, bool isExternal)
    {
        Previous = previous;
        _words[_start + 1] = revision.Main;
        ReplacedAt = 0;
        _words[_start + 4] = 0;
        _words[_start + 3] =
            ((long)inlineBytes << 32) | (uint)revision.Sub | (isTombstone ? TombstoneFlag : 0) | (isExternal ? ExternalFlag : 0);
        inline.WriteTo(MemoryMarshal.AsBytes(_words.AsSpan(_start + LinkWords))[..inlineBytes]);
    }

    /// <summary>Says where the value of a new external record is.</summary>
    internal void SetValue(int storedBytes, uint position) => ValueWord = ((long)storedBytes << 32) | position;

    /// <summary>Sets the jump pointer, before the index makes the record visible.</summary>
    internal void SetJump(long address, int level) => _words[_start + 4] = address | ((long)level << JumpLevelShift);

    /// <summary>Copies the record into its own array, and on request its value if that is in memory.</summary>
    internal KeyRecord Copy(bool withValue)
    {
        if (withValue && IsExternal && Main > _values.Recent.EvictedRevision)
        {
            var words = GC.AllocateUninitializedArray<long>(WordsFor(StoredBytes, isExternal: false));
            if (TryCopyFromMemory(start: 0, MemoryMarshal.AsBytes(words.AsSpan(LinkWords))[..StoredBytes]))
            {
                _words.AsSpan(_start, LinkWords).CopyTo(words);
                words[3] = ((long)StoredBytes << 32) | (uint)words[3];
                return new KeyRecord(words, start: 0, _values);
            }
        }

        return new KeyRecord(_words.AsSpan(_start, Words).ToArray(), start: 0, _values);
    }

    internal void Deconstruct(out long[] words, out int start, out ValueReader values) =>
        (words, start, values) = (_words, _start, _values);

    internal bool IsSameAs(KeyRecord other) => _words == other._words && _start == other._start && _values == other._values;

    internal void CopyTo(Span<long> target) => _words.AsSpan(_start, Words).CopyTo(target);
}
