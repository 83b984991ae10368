using System.Text.Json;
using Netcd.GoText;

namespace Netcd.Store.V2.Persistence;

/// <summary>Reads JSON tokens from input that arrives in chunks. Buffers little more than one chunk.</summary>
internal ref struct ChunkedJsonReader
{
    /// <summary>A longer string is unescaped in pieces, since its escapes may take six times as much memory.</summary>
    private const int PieceBytesMin = 256 * 1024;

    private const int EscapeBytes = 6;

    private readonly IEnumerator<ReadOnlyMemory<byte>> _chunks;
    private readonly List<byte[]> _pieces = [];
    private byte[] _text = [];
    private int _textLength;
    private long _textOffset; // The input offset of the first byte of _text.
    private Utf8JsonReader _json;

    public ChunkedJsonReader(IEnumerator<ReadOnlyMemory<byte>> chunks)
    {
        _chunks = chunks;
        // Key depth is unlimited, so the default limit of 64 levels would reject valid snapshots.
        var options = new JsonReaderOptions { MaxDepth = int.MaxValue };
        _json = new Utf8JsonReader([], isFinalBlock: false, new JsonReaderState(options));
    }

    public readonly JsonTokenType Token => _json.TokenType;

    /// <summary>The current property name, not unescaped.</summary>
    public readonly ReadOnlySpan<byte> RawName => _json.ValueSpan;

    /// <summary>Reads the next token. Throws at the end of the input.</summary>
    public void Read() => ReadToken(inPieces: false);

    /// <summary>Reads the next token, which must have the expected type.</summary>
    public void Read(JsonTokenType expected)
    {
        Read();
        Expect(expected);
    }

    /// <summary>Reads the next property name. Returns false at the end of the object.</summary>
    public bool NextProperty()
    {
        Read();
        if (_json.TokenType == JsonTokenType.EndObject)
        {
            return false;
        }

        Expect(JsonTokenType.PropertyName);
        return true;
    }

    public readonly void Expect(JsonTokenType expected)
    {
        if (_json.TokenType != expected)
        {
            throw CreateError($"{expected} expected, {_json.TokenType} found");
        }
    }

    /// <summary>Returns the current string or property name, unescaped.</summary>
    public readonly byte[] GetUnescaped() => Unescape(in _json);

    /// <summary>Reads the next token as a string.</summary>
    public byte[] ReadString()
    {
        ReadToken(inPieces: true);
        Expect(JsonTokenType.String);
        if (_pieces.Count == 0)
        {
            return GetUnescaped();
        }

        _pieces.Add(GetUnescaped());
        var (text, length) = (new byte[_pieces.Sum(static piece => piece.Length)], 0);
        foreach (var piece in _pieces)
        {
            piece.CopyTo(text, length);
            length += piece.Length;
        }

        _pieces.Clear();
        return text;
    }

    /// <summary>Reads the next token as a timestamp. Returns 0 for Go's zero time, which means "never".</summary>
    public long ReadTime()
    {
        Read(JsonTokenType.String);
        if (!GoTime.TryParse(_json.ValueSpan, out var unixNs))
        {
            throw CreateError("this is not a time between the years 1678 and 2262");
        }

        return unixNs;
    }

    public ulong ReadUnsigned()
    {
        Read(JsonTokenType.Number);
        return _json.TryGetUInt64(out var value) ? value : throw CreateError("this is not an index");
    }

    public long ReadSigned()
    {
        Read(JsonTokenType.Number);
        return _json.TryGetInt64(out var value) ? value : throw CreateError("this is not a whole number");
    }

    public bool ReadBoolean()
    {
        Read();
        return _json.TokenType is JsonTokenType.True or JsonTokenType.False
            ? _json.TokenType == JsonTokenType.True
            : throw CreateError("this is not true or false");
    }

    /// <summary>Skips the value of the current property.</summary>
    public void SkipValue()
    {
        Read();
        var depth = _json.CurrentDepth;
        if (_json.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray)
        {
            do
            {
                Read();
            }
            while (_json.CurrentDepth > depth);
        }
    }

    public readonly V2StoreFormatException CreateError(string problem) =>
        new(_textOffset + _json.TokenStartIndex, problem, inner: null);

    /// <summary>Returns the length of the character, escape or surrogate pair with which a part of a string starts.</summary>
    private static int UnitLength(ReadOnlySpan<byte> text) => text switch
    {
        [(byte)'\\', (byte)'u', var first, var second, ..] =>
            (first | 0x20) == 'd' && "89abAB"u8.Contains(second) ? 2 * EscapeBytes : EscapeBytes,
        [(byte)'\\', ..] => 2,
        [var lead, ..] => lead < 0xc0 ? 1 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4,
        [] => 0,
    };

    private void ReadToken(bool inPieces)
    {
        try
        {
            while (!_json.Read())
            {
                if (_json.IsFinalBlock)
                {
                    throw CreateError("the text ends too early");
                }

                var consumed = (int)_json.BytesConsumed;
                Refill(consumed + (inPieces ? TakePiece(_text.AsSpan(consumed.._textLength)) : 0));
            }
        }
        catch (JsonException e)
        {
            throw new V2StoreFormatException(_textOffset + _json.BytesConsumed, "this is not JSON", e);
        }
    }

    /// <summary>Unescapes the start of a long, unfinished string. Returns where its opening quote is afterwards.</summary>
    private readonly int TakePiece(Span<byte> unfinished)
    {
        if (unfinished.Length < PieceBytesMin || unfinished[0] != '"')
        {
            return 0;
        }

        var end = 1;
        while (end + (2 * EscapeBytes) < unfinished.Length)
        {
            end += UnitLength(unfinished[end..]);
        }

        var next = unfinished[end];
        unfinished[end] = (byte)'"';
        var piece = new Utf8JsonReader(unfinished[..(end + 1)]);
        piece.Read();
        _pieces.Add(Unescape(in piece));
        (unfinished[end - 1], unfinished[end]) = ((byte)'"', next);
        return end - 1;
    }

    private readonly byte[] Unescape(scoped in Utf8JsonReader json)
    {
        if (!json.ValueIsEscaped)
        {
            return json.ValueSpan.ToArray();
        }

        try
        {
            var text = new byte[json.ValueSpan.Length];
            return text[..json.CopyString(text)];
        }
        catch (InvalidOperationException e)
        {
            throw new V2StoreFormatException(_textOffset + json.TokenStartIndex, "the string has a broken escape", e);
        }
    }

    private void Refill(int consumed)
    {
        var rest = _textLength - consumed;
        _text.AsSpan(consumed, rest).CopyTo(_text);
        _textOffset += consumed;
        _textLength = rest;

        // At least double the unconsumed data, so that a token that spans many chunks is not rescanned for each chunk.
        var more = true;
        while (_textLength <= 2 * rest && (more = _chunks.MoveNext()))
        {
            var chunk = _chunks.Current;
            if (_textLength + chunk.Length > _text.Length)
            {
                Array.Resize(ref _text, Math.Max(2 * _text.Length, _textLength + chunk.Length));
            }

            chunk.Span.CopyTo(_text.AsSpan(_textLength));
            _textLength += chunk.Length;
        }

        _json = new Utf8JsonReader(_text.AsSpan(0, _textLength), isFinalBlock: !more, _json.CurrentState);
    }
}
