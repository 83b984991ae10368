using System.Diagnostics;
using System.Runtime.CompilerServices;
using Netcd.Mvcc;
using Netcd.Mvcc.Records;

namespace Netcd.Api.V3.Responses;

/// <summary>The response to a range, put, delete or transaction. Keys are copied from the store as they are sent.</summary>
/// <remarks>
/// The constructor encodes the framing: everything but the keys. It works backwards, so the length of a nested message is known when
/// its prefix is written. Each run of keys is recorded with its position in the framing.
/// </remarks>
internal sealed class KeyResponse : V3Response
{
    /// <summary>A range with this many keys may be a page of a list, for which the member reads <c>db</c> in order.</summary>
    private const int ListKeysMin = 16;

    private const int InlineKeysMax = 256;

    private byte[] _framing = new byte[64];
    private int _framingBytes; // The number of unsent bytes, at the end of the array.
    private KeyRun? _run; // The first run that is not sent completely.
    private int _nextKey;
    private Content _afterValue; // The fields that follow a value which is left out.

    /// <param name="headers">Builds the header; null for a response without one.</param>
    /// <param name="result">The result of the request.</param>
    public KeyResponse(ResponseHeaders? headers, V3Result result)
    {
        var revision = PrependBody(result);
        var header = new FieldWriter(stackalloc byte[ResponseHeaders.BytesMax]);
        headers?.Write(ref header, revision);
        Prepend(header.Written);
    }

    /// <summary>Whether a result has so many keys that even sizing them is no work for a socket thread.</summary>
    public static bool HasManyKeys(V3Result result) => result switch
    {
        V3Result.Found found => found.Keys.Count > InlineKeysMax,
        V3Result.Deleted deleted => deleted.Previous.Count > InlineKeysMax,
        V3Result.Txn txn => txn.Results.Any(HasManyKeys),
        _ => false,
    };

    /// <summary>Returns the memory that the result of a read holds until it is sent, besides what it shares with others.</summary>
    public static long MeasureHeld(V3Result result) => result switch
    {
        V3Result.Found found => (long)found.OwnKeyCount * Unsafe.SizeOf<KeyRecord>(),
        V3Result.Txn txn => txn.Results.Sum(MeasureHeld),
        _ => 0,
    };

    /// <summary>Creates a <c>RangeStreamResponse</c>. Only the last of a stream has a header.</summary>
    public static KeyResponse ForStream(ResponseHeaders? headers, V3Result.Found part)
    {
        var response = new KeyResponse(headers, part);
        response.PrependMessageStart(field: 1, end: 0);
        return response;
    }

    /// <summary>Counts the first keys of a range that are encoded in at most <paramref name="bytesMax"/>. One key always fits.</summary>
    public static int CountFitting(V3Result.Found range, long bytesMax)
    {
        var count = 0;
        while (count < range.Keys.Count && ((bytesMax -= SizeOf(range.Keys[count], range.KeysOnly)) >= 0 || count == 0))
        {
            count++;
        }

        return count;
    }

    protected override Content NextPart(ref FieldWriter framing)
    {
        if (_afterValue is { Length: > 0 } rest)
        {
            _afterValue = default;
            return rest;
        }

        if (_run is not { } run || run.FramingBytesAfter != _framingBytes)
        {
            var between = new ArraySegment<byte>(_framing, _framing.Length - _framingBytes, _framingBytes - (_run?.FramingBytesAfter ?? 0));
            _framingBytes -= between.Count;
            return Content.Of(between);
        }

        var key = run.Keys[_nextKey];
        var count = run.Keys.Count;
        if (++_nextKey == count)
        {
            (_run, _nextKey) = (run.Next, 0);
        }

        if (!run.KeysOnly)
        {
            framing.BeginMessage(run.Field, key.StoredBytes);
            return Content.Of(key, isListed: count >= ListKeysMin);
        }

        var (start, omitted) = FindValueField(key);
        framing.BeginMessage(run.Field, key.Inline.Length - omitted);
        _afterValue = Content.OfInline(key, start + omitted, key.Inline.Length);
        return Content.OfInline(key, start: 0, end: start);
    }

    private static int SizeOf(KeyRecord key, bool keysOnly) =>
        FieldWriter.SizeOf(keysOnly ? key.Inline.Length - FindValueField(key).Length : key.StoredBytes);

    /// <summary>Locates the value, with its tag and length, in the inline bytes. They may lack it.</summary>
    private static (int Start, int Length) FindValueField(KeyRecord key)
    {
        var value = KeyValueFields.Read(key.Inline).Value;
        var length = FieldWriter.SizeOf(value.Length);
        return key.Inline.Overlaps(value, out var offset) ? (offset + value.Length - length, length) : default;
    }

    /// <summary>Prepends all fields but the header, and returns the header's revision.</summary>
    private long PrependBody(V3Result result)
    {
        switch (result)
        {
            case V3Result.Found range:
                KeyCount += range.Keys.Count;
                PrependVarint(field: 4, range.Count);
                PrependVarint(field: 3, range.HasMore ? 1 : 0);
                PrependKeys(field: 2, range.Keys, range.KeysOnly);
                return range.Revision;
            case V3Result.Put put:
                PrependKeys(field: 2, put.Previous is { } previous ? [previous] : [], keysOnly: false);
                return put.Revision;
            case V3Result.Deleted delete:
                KeyCount += delete.Count;
                PrependKeys(field: 3, delete.Previous, keysOnly: false);
                PrependVarint(field: 2, delete.Count);
                return delete.Revision;
            case V3Result.Txn txn:
                for (var i = txn.Results.Length - 1; i >= 0; i--)
                {
                    PrependOperation(txn.Results[i]);
                }

                PrependVarint(field: 2, txn.Succeeded ? 1 : 0);
                return txn.Revision;
            default:
                throw new UnreachableException($"{result.GetType().Name} is not the result of a key request.");
        }
    }

    /// <summary>Prepends a <c>ResponseOp</c>. As in etcd, its header has only a revision, and is empty for a nested transaction.</summary>
    private void PrependOperation(V3Result result)
    {
        var end = Length;
        var revision = PrependBody(result);
        var headerEnd = Length;
        PrependVarint(field: 3, result is V3Result.Txn ? 0 : revision);
        PrependMessageStart(field: 1, headerEnd);
        PrependMessageStart(result switch { V3Result.Found => 1, V3Result.Put => 2, V3Result.Deleted => 3, _ => 4 }, end);
        PrependMessageStart(field: 3, end);
    }

    private void PrependKeys(int field, IReadOnlyList<KeyRecord> keys, bool keysOnly)
    {
        for (var i = 0; i < keys.Count; i++)
        {
            Length += SizeOf(keys[i], keysOnly);
        }

        _run = keys.Count == 0 ? _run : new KeyRun(field, keys, keysOnly, _framingBytes, _run);
    }

    private void PrependVarint(int field, long value)
    {
        var writer = new FieldWriter(stackalloc byte[FieldWriter.VarintFieldBytesMax]);
        writer.Varint(field, (ulong)value);
        Prepend(writer.Written);
    }

    /// <summary>Wraps everything that was prepended since the length was <paramref name="end"/> into a nested message.</summary>
    private void PrependMessageStart(int field, long end)
    {
        var writer = new FieldWriter(stackalloc byte[FieldWriter.VarintFieldBytesMax]);
        writer.BeginMessage(field, Length - end);
        Prepend(writer.Written);
    }

    private void Prepend(scoped ReadOnlySpan<byte> bytes)
    {
        if (_framingBytes + bytes.Length > _framing.Length)
        {
            var larger = new byte[2 * (_framingBytes + bytes.Length)];
            _framing.AsSpan(^_framingBytes).CopyTo(larger.AsSpan(^_framingBytes));
            _framing = larger;
        }

        _framingBytes += bytes.Length;
        bytes.CopyTo(_framing.AsSpan(^_framingBytes));
        Length += bytes.Length;
    }

    private sealed record KeyRun(int Field, IReadOnlyList<KeyRecord> Keys, bool KeysOnly, int FramingBytesAfter, KeyRun? Next);
}
