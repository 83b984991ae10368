using Netcd.Mvcc;
using Netcd.Mvcc.Records;

namespace Netcd.Server.Backup.Indexing;

/// <summary>A key without its value. A base's index has one for each key that exists at the base's revision.</summary>
/// <param name="Key">The key.</param>
/// <param name="Revision">That of its last change. After the base, the sub revision is the position of a <see cref="KeyWrite"/>.</param>
/// <param name="CreateRevision">The revision at which it was created.</param>
/// <param name="Version">The number of puts since then.</param>
/// <param name="Lease">Its lease; 0 for none.</param>
/// <param name="Bytes">About the size of its value.</param>
internal readonly record struct IndexedKey(byte[] Key, Revision Revision, long CreateRevision, long Version, long Lease, int Bytes)
    : IKeyRow<IndexedKey>
{
    /// <summary>The put that has its value: the index of its entry, or 0 in the base, and its revision. A later put may keep it.</summary>
    public (ulong Entry, Revision Revision) Value { get; init; } = (0, Revision);

    /// <summary>Whether only a replay can tell its state. It may not even exist.</summary>
    public bool IsUnsure { get; init; }

    public KeyValueFields Header =>
        new() { Key = Key, CreateRevision = CreateRevision, ModRevision = Revision.Main, Version = Version, Lease = Lease };

    public static IndexedKey Of(KeyRecord record)
    {
        var header = record.Header;
        return new(header.Key.ToArray(), record.Revision, header.CreateRevision, header.Version, header.Lease, record.StoredBytes);
    }

    public static IndexedKey Read(BinaryReader input) => new(
        input.ReadKey(), new Revision(input.Read7BitEncodedInt64(), input.Read7BitEncodedInt64()), input.Read7BitEncodedInt64(),
        input.Read7BitEncodedInt64(), input.Read7BitEncodedInt64(), input.Read7BitEncodedInt());

    public void Write(BinaryWriter output)
    {
        output.WriteKey(Key);
        foreach (var number in (ReadOnlySpan<long>)[Revision.Main, Revision.Sub, CreateRevision, Version, Lease, Bytes])
        {
            output.Write7BitEncodedInt64(number);
        }
    }

    public bool HasHeaderOf(IndexedKey other) => Key.AsSpan().SequenceEqual(other.Key)
        && (Revision.Main, CreateRevision, Version, Lease) == (other.Revision.Main, other.CreateRevision, other.Version, other.Lease);
}
