using System.Text;

namespace Netcd.GoText;

/// <summary>Parses the small JSON bodies of administrative requests. Error messages match Go's decoder.</summary>
public ref struct GoJsonParser
{
    /// <summary>Deep enough for any sane body, shallow enough for a thread-pool stack.</summary>
    public const int DepthMax = 500;

    /// <summary>Bounds the parsed tree to about 10 MB. A value of two bytes becomes an object of about a hundred.</summary>
    public const int ValuesMax = 100_000;

    private readonly ReadOnlyMemory<byte> _body;
    private readonly ReadOnlySpan<byte> _text;
    private int _position;
    private int _depth;
    private int _values;

    private GoJsonParser(ReadOnlyMemory<byte> body)
    {
        _body = body;
        _text = body.Span;
    }

    /// <summary>Parses a body that holds exactly one value, like <c>json.Unmarshal</c>.</summary>
    /// <remarks>String values are slices of the body and are decoded on demand.</remarks>
    public static GoJsonValue ParseWhole(ReadOnlyMemory<byte> body)
    {
        var parser = new GoJsonParser(body);
        var value = parser.ParseValue();
        parser.SkipWhitespace();
        return parser._position == body.Length ? value : throw parser.Unexpected("after top-level value");
    }

    /// <summary>Parses the first value and leaves what follows unread, as <c>json.Decoder</c>.</summary>
    /// <inheritdoc cref="ParseWhole" path="/remarks"/>
    public static GoJsonValue ParseFirst(ReadOnlyMemory<byte> body) => new GoJsonParser(body).ParseValue();

    private GoJsonValue ParseValue()
    {
        if (++_values > ValuesMax)
        {
            throw new GoJsonSyntaxException($"the JSON text has more than {ValuesMax} values") { ExceedsLimit = true };
        }

        SkipWhitespace();
        switch (Peek())
        {
            case (byte)'{':
                return ParseNested(isObject: true);
            case (byte)'[':
                return ParseNested(isObject: false);
            case (byte)'"':
                return new GoJsonValue(GoJsonKind.String) { RawText = ParseString() };
            case (byte)'t':
                return ParseLiteral("true"u8, GoJsonKind.Bool);
            case (byte)'f':
                return ParseLiteral("false"u8, GoJsonKind.Bool);
            case (byte)'n':
                return ParseLiteral("null"u8, GoJsonKind.Null);
            case (byte)'-' or (>= (byte)'0' and <= (byte)'9'):
                ParseNumber();
                return new GoJsonValue(GoJsonKind.Number);
            default:
                throw Unexpected("looking for beginning of value");
        }
    }

    private GoJsonValue ParseNested(bool isObject)
    {
        if (++_depth > DepthMax)
        {
            throw new GoJsonSyntaxException($"invalid character '{(isObject ? '{' : '[')}' exceeded max depth of {DepthMax}")
            {
                ExceedsLimit = true,
            };
        }

        _position++;
        var value = isObject ? ParseObject() : ParseArray();
        _depth--;
        return value;
    }

    private GoJsonValue ParseArray()
    {
        var items = new List<GoJsonValue>();
        SkipWhitespace();
        if (TryConsume((byte)']'))
        {
            return new GoJsonValue(GoJsonKind.Array);
        }

        while (true)
        {
            items.Add(ParseValue());
            SkipWhitespace();
            if (TryConsume((byte)']'))
            {
                return new GoJsonValue(GoJsonKind.Array) { Items = items };
            }

            Expect((byte)',', "after array element");
        }
    }

    private GoJsonValue ParseObject()
    {
        var members = new List<KeyValuePair<string, GoJsonValue>>();
        SkipWhitespace();
        if (TryConsume((byte)'}'))
        {
            return new GoJsonValue(GoJsonKind.Object);
        }

        while (true)
        {
            SkipWhitespace();
            if (Peek() != '"')
            {
                throw Unexpected("looking for beginning of object key string");
            }

            var name = GoJsonString.Decode(ParseString().Span);
            SkipWhitespace();
            Expect((byte)':', "after object key");
            members.Add(new(name, ParseValue()));
            SkipWhitespace();
            if (TryConsume((byte)'}'))
            {
                return new GoJsonValue(GoJsonKind.Object) { Members = members };
            }

            Expect((byte)',', "after object key:value pair");
        }
    }

    /// <summary>Validates a string and returns its slice of the body, without the quotes.</summary>
    private ReadOnlyMemory<byte> ParseString()
    {
        var start = ++_position;
        while (Peek() is var next and not (byte)'"')
        {
            switch (next)
            {
                case (byte)'\\':
                    _position++;
                    CheckEscape();
                    break;
                case >= 0x20:
                    _position++;
                    break;
                default:
                    throw Unexpected("in string literal");
            }
        }

        return _body[start.._position++];
    }

    private void CheckEscape()
    {
        var kind = Peek();
        if (!@"bfnrt""\/u"u8.Contains(kind))
        {
            throw Unexpected("in string escape code");
        }

        _position++;
        for (var i = 0; kind == 'u' && i < 4; i++, _position++)
        {
            if (!char.IsAsciiHexDigit((char)Peek()))
            {
                throw Unexpected("in \\u hexadecimal character escape");
            }
        }
    }

    private GoJsonValue ParseLiteral(ReadOnlySpan<byte> literal, GoJsonKind kind)
    {
        foreach (var expected in literal)
        {
            if (!TryConsume(expected))
            {
                throw Unexpected($"in literal {Encoding.ASCII.GetString(literal)} (expecting '{(char)expected}')");
            }
        }

        return new GoJsonValue(kind);
    }

    private void ParseNumber()
    {
        TryConsume((byte)'-');
        if (!TryConsume((byte)'0'))
        {
            ExpectDigits("in numeric literal");
        }

        if (TryConsume((byte)'.'))
        {
            ExpectDigits("after decimal point in numeric literal");
        }

        if (TryConsume((byte)'e') || TryConsume((byte)'E'))
        {
            _ = TryConsume((byte)'+') || TryConsume((byte)'-');
            ExpectDigits("in exponent of numeric literal");
        }
    }

    private void ExpectDigits(string context)
    {
        if (!char.IsAsciiDigit((char)Peek()))
        {
            throw Unexpected(context);
        }

        while (_position < _text.Length && char.IsAsciiDigit((char)_text[_position]))
        {
            _position++;
        }
    }

    private void SkipWhitespace()
    {
        while (_position < _text.Length && _text[_position] is (byte)' ' or (byte)'\t' or (byte)'\r' or (byte)'\n')
        {
            _position++;
        }
    }

    private readonly byte Peek() => _position < _text.Length
        ? _text[_position]
        : throw new GoJsonSyntaxException("unexpected end of JSON input");

    private bool TryConsume(byte expected)
    {
        var found = _position < _text.Length && _text[_position] == expected;
        _position += found ? 1 : 0;
        return found;
    }

    private void Expect(byte expected, string context)
    {
        if (!TryConsume(expected))
        {
            throw Unexpected(context);
        }
    }

    private readonly GoJsonSyntaxException Unexpected(string context) =>
        new($"invalid character {Quote(Peek())} {context}");

    /// <summary>Quotes one byte as Go does. A byte of 0x80 or above is treated as the code point with that value.</summary>
    private static string Quote(byte character) => character switch
    {
        (byte)'\'' => "'\\''",
        (byte)'\\' => "'\\\\'",
        (byte)'\a' => "'\\a'",
        (byte)'\b' => "'\\b'",
        (byte)'\f' => "'\\f'",
        (byte)'\n' => "'\\n'",
        (byte)'\r' => "'\\r'",
        (byte)'\t' => "'\\t'",
        (byte)'\v' => "'\\v'",
        < 0x20 or 0x7f => $"'\\x{character:x2}'",
        >= 0x80 and <= 0xa0 or 0xad => $"'\\u{(int)character:x4}'",
        _ => $"'{(char)character}'",
    };
}
