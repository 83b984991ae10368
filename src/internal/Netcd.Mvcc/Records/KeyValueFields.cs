using System.Runtime.CompilerServices;
using Netcd.Mvcc.Persistence;
using Netcd.Mvcc.Values;

namespace Netcd.Mvcc.Records;

/// <summary>The fields of a record, stored as etcd's <c>mvccpb.KeyValue</c>. A tombstone has only the key.</summary>
public readonly ref struct KeyValueFields
{
    private const byte KeyTag = 0x0a;
    private const byte CreateRevisionTag = 0x10;
    private const byte ModRevisionTag = 0x18;
    private const byte VersionTag = 0x20;
    private const byte ValueTag = 0x2a;
    private const byte LeaseTag = 0x30;

    public ReadOnlySpan<byte> Key { get; init; }

    /// <summary>The revision at which the key was last created.</summary>
    public long CreateRevision { get; init; }

    /// <summary>The revision of this change.</summary>
    public long ModRevision { get; init; }

    /// <summary>The number of puts since the key was created, starting at 1.</summary>
    public long Version { get; init; }

    public ReadOnlySpan<byte> Value { get; init; }

    /// <summary>The lease that the key is attached to, or 0 for none.</summary>
    public long Lease { get; init; }

    /// <summary>The encoded length in bytes.</summary>
    internal int StoredBytes =>
        BytesOf(Key) + BytesOf(CreateRevision) + BytesOf(ModRevision) + BytesOf(Version) + BytesOf(Value) + BytesOf(Lease);

    /// <summary>Reads only the key from encoded fields.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static ReadOnlySpan<byte> KeyOf(ReadOnlySpan<byte> stored)
    {
        if (stored is not [KeyTag, ..])
        {
            return default; // A restore with --bump-revision adds a record without any field.
        }

        var at = 1;
        var length = (int)Varint.Read(stored, ref at);
        return stored.Slice(at, length);
    }

    /// <exception cref="MvccFormatException">The bytes are no <c>KeyValue</c>.</exception>
    public static KeyValueFields Read(ReadOnlySpan<byte> stored)
    {
        ReadOnlySpan<byte> key = default, value = default;
        long created = 0, modified = 0, version = 0, lease = 0;
        for (var at = 0; at < stored.Length;)
        {
            var tag = stored[at++];
            var number = Varint.Read(stored, ref at);
            switch (tag)
            {
                case KeyTag:
                    key = Slice(stored, ref at, number);
                    break;
                case CreateRevisionTag:
                    created = number;
                    break;
                case ModRevisionTag:
                    modified = number;
                    break;
                case VersionTag:
                    version = number;
                    break;
                case ValueTag:
                    value = Slice(stored, ref at, number);
                    break;
                case LeaseTag:
                    lease = number;
                    break;
                default:
                    throw new MvccFormatException($"a change has the unknown field {tag:x2}");
            }
        }

        return new KeyValueFields
        {
            Key = key,
            CreateRevision = created,
            ModRevision = modified,
            Version = version,
            Value = value,
            Lease = lease,
        };
    }

    /// <summary>Encodes the fields into <paramref name="target"/>, which must have exactly the encoded length.</summary>
    internal void WriteTo(Span<byte> target)
    {
        var at = 0;
        Write(target, ref at, KeyTag, Key);
        Write(target, ref at, CreateRevisionTag, CreateRevision);
        Write(target, ref at, ModRevisionTag, ModRevision);
        Write(target, ref at, VersionTag, Version);
        Write(target, ref at, ValueTag, Value);
        Write(target, ref at, LeaseTag, Lease);
    }

    /// <summary>Appends the encoded fields to a ring, and returns their position.</summary>
    /// <param name="ring">The ring.</param>
    /// <param name="header">The encoded fields without the value.</param>
    /// <param name="revision">The main revision of the record.</param>
    internal uint AppendTo(ValueRing ring, ReadOnlySpan<byte> header, long revision)
    {
        Span<byte> prefix = stackalloc byte[1 + sizeof(long)];
        var (position, leaseStart, at) = (ring.Begin(), header.Length - BytesOf(Lease), 1);
        prefix[0] = ValueTag;
        Varint.Write(prefix, ref at, Value.Length);
        ring.Append(header[..leaseStart], revision);
        ring.Append(prefix[..at], revision);
        ring.Append(Value, revision);
        ring.Append(header[leaseStart..], revision);
        return position;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int BytesOf(ReadOnlySpan<byte> bytes) => bytes.IsEmpty ? 0 : 1 + Varint.BytesOf(bytes.Length) + bytes.Length;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int BytesOf(long number) => number == 0 ? 0 : 1 + Varint.BytesOf(number);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Write(Span<byte> target, ref int at, byte tag, ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            return;
        }

        target[at++] = tag;
        Varint.Write(target, ref at, bytes.Length);
        bytes.CopyTo(target[at..]);
        at += bytes.Length;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Write(Span<byte> target, ref int at, byte tag, long number)
    {
        if (number != 0)
        {
            target[at++] = tag;
            Varint.Write(target, ref at, number);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ReadOnlySpan<byte> Slice(ReadOnlySpan<byte> source, scoped ref int at, long length)
    {
        if ((ulong)length > (ulong)(source.Length - at))
        {
            throw TooLong(length);
        }

        var slice = source.Slice(at, (int)length);
        at += slice.Length;
        return slice;
    }

    private static MvccFormatException TooLong(long length) => new($"a field of {(ulong)length} bytes extends past the end of its record");
}
