using System.Buffers;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace Netcd.Http.Requests;

/// <summary>Buffers the head of one request, finds its end and parses it line by line.</summary>
/// <remarks>
/// The buffer is rented for each request and returned between requests. Parts are offsets rather than spans, because the array grows as
/// the head arrives. Each line is validated as soon as it is complete, as in Go.
/// </remarks>
internal sealed class RequestHead
{
    /// <summary>Go's DefaultMaxHeaderBytes and the slop that it adds for its read buffer.</summary>
    public const int BytesMax = (1 << 20) + 4096;

    private const int InitialArrayBytes = 256;
    private const int InitialFields = 8;

    private byte[] _bytes = [];
    private PinnedGCHandle<byte[]> _pin;
    private int _length;
    private int _searched;
    private int _lineStart;
    private int _lineCount;
    private bool _lastFieldSkipped;
    private HeaderField[] _fields = new HeaderField[InitialFields];
    private int _fieldCount;
    private int _leadingBreaksLeft;
    private HeadError _problem;
    private bool _hasCredentials;
    private bool _isWellFormed;

    public RequestLine Line { get; private set; }

    /// <summary>The decoded path.</summary>
    public HeadRange Path { get; private set; }

    /// <summary>What the header fields mean for the connection. Valid once the head is complete.</summary>
    public HeaderSummary Summary { get; private set; }

    /// <summary>Whether any byte of this request has arrived.</summary>
    public bool HasBegun => _length > 0;

    /// <summary>Whether it starts like a TLS handshake record, which no HTTP request does.</summary>
    public bool LooksLikeTls => _length > 0 && _bytes[0] == 22;

    /// <summary>Whether its bytes must be zeroed. Only a fully parsed head is known to contain no password.</summary>
    public bool MayHoldCredentials => _hasCredentials || !_isWellFormed;

    public ReadOnlySpan<byte> Text => _bytes;

    public ReadOnlySpan<HeaderField> Fields => _fields.AsSpan(0, _fieldCount);

    /// <summary>Clears the request and returns its buffer to the pool.</summary>
    /// <param name="leadingBreaksMax">How many CR or LF bytes to ignore before the next request line.</param>
    public void Reset(int leadingBreaksMax)
    {
        if (_bytes.Length > 0)
        {
            if (MayHoldCredentials)
            {
                CryptographicOperations.ZeroMemory(_bytes.AsSpan(0, _length));
            }

            Unpin();
            ArrayPool<byte>.Shared.Return(_bytes);
            _bytes = [];
        }

        _length = _searched = _lineStart = _lineCount = _fieldCount = 0;
        _lastFieldSkipped = _hasCredentials = _isWellFormed = false;
        _leadingBreaksLeft = leadingBreaksMax;
        _problem = HeadError.None;
        if (_fields.Length > 64)
        {
            _fields = new HeaderField[InitialFields];
        }
    }

    /// <summary>Lets the GC move a head with credentials, which leaves a copy that is not wiped.</summary>
    public void Unpin() => _pin.Dispose();

    /// <summary>Consumes <paramref name="input"/> up to the end of the head.</summary>
    /// <returns>True once the head is complete or is rejected with <paramref name="problem"/>.</returns>
    public bool Read(ref ReadOnlySequence<byte> input, out HeadError problem)
    {
        while (!input.IsEmpty)
        {
            var segment = input.FirstSpan;
            if (_leadingBreaksLeft > 0 && segment[0] is (byte)'\r' or (byte)'\n')
            {
                _leadingBreaksLeft--;
                input = input.Slice(1);
                continue;
            }

            _leadingBreaksLeft = 0;
            var before = _length;
            var taken = Math.Min(segment.Length, BytesMax - _length);
            var end = segment[..taken].IndexOf("\r\n\r\n"u8); // Avoids copying what follows the head.
            taken = end < 0 ? taken : end + 4;
            Append(segment[..taken]);
            if (ReadLines())
            {
                problem = _problem;
                input = input.Slice(_searched - before);
                return true;
            }

            input = input.Slice(taken);
            if (_length == BytesMax)
            {
                problem = HeadError.TooLarge;
                return true;
            }
        }

        problem = HeadError.None;
        return false;
    }

    /// <summary>The first value of a header, empty if it is absent.</summary>
    public ReadOnlySpan<byte> Value(ReadOnlySpan<byte> name)
    {
        foreach (var field in Fields)
        {
            if (Ascii.EqualsIgnoreCase(field.Name.Of(_bytes), name))
            {
                return field.Value.Of(_bytes);
            }
        }

        return default;
    }

    private bool ReadLines()
    {
        while (true)
        {
            var toBreak = _bytes.AsSpan(_searched, _length - _searched).IndexOf((byte)'\n');
            if (toBreak < 0)
            {
                _searched = _length;
                return false;
            }

            var end = _searched + toBreak;
            _searched = end + 1;
            if (end > _lineStart && _bytes[end - 1] == '\r')
            {
                end--;
            }

            var line = new HeadRange(_lineStart, end - _lineStart);
            _lineStart = _searched;
            if (_lineCount++ > 0 && line.Length == 0)
            {
                _problem = Complete();
                return true;
            }

            if (!(_lineCount == 1 ? TryReadRequestLine(line) : TryReadHeaderLine(line)))
            {
                _problem = HeadError.Malformed;
                return true;
            }
        }
    }

    private bool TryReadRequestLine(HeadRange line)
    {
        var isWellFormed = RequestLine.TryParse(_bytes, line, out var parsed);
        Line = parsed;
        return isWellFormed;
    }

    private bool TryReadHeaderLine(HeadRange line)
    {
        var text = line.Of(_bytes);
        if (text[0] is (byte)' ' or (byte)'\t')
        {
            return TryReadContinuation(line);
        }

        var colon = text.IndexOf((byte)':');
        if (colon < 0)
        {
            return false;
        }

        // Go skips a field without a name instead of rejecting it.
        _lastFieldSkipped = colon == 0;
        if (!_lastFieldSkipped)
        {
            if (_fieldCount == _fields.Length)
            {
                Array.Resize(ref _fields, _fieldCount * 2);
            }

            _hasCredentials |= Ascii.EqualsIgnoreCase(text[..colon], "Authorization"u8);
            var value = Trim(new HeadRange(line.Start + colon + 1, line.Length - colon - 1));
            _fields[_fieldCount++] = new HeaderField(new HeadRange(line.Start, colon), value);
        }

        return true;
    }

    /// <summary>Appends a line that starts with whitespace to the previous field (line folding, RFC 9112 §5.2).</summary>
    private bool TryReadContinuation(HeadRange line)
    {
        if (_lineCount == 2)
        {
            return false;
        }

        if (!_lastFieldSkipped)
        {
            // Join in place. At least a line break and a space separated the two parts, so there is room for one space.
            ref var field = ref _fields[_fieldCount - 1];
            var more = Trim(line);
            var start = field.Value.Start;
            var end = field.Value.End;
            _bytes[end] = (byte)' ';
            more.Of(_bytes).CopyTo(_bytes.AsSpan(end + 1));
            end += 1 + more.Length;
            start += field.Value.Length == 0 ? 1 : 0;
            field = field with { Value = new HeadRange(start, end - start) };
        }

        return true;
    }

    private HeadRange Trim(HeadRange part)
    {
        var text = part.Of(_bytes);
        var withoutStart = text.TrimStart(" \t"u8);
        return new HeadRange(part.End - withoutStart.Length, withoutStart.TrimEnd(" \t"u8).Length);
    }

    private HeadError Complete()
    {
        // Bytes copied past the head belong to the body or the next request, and may be secret.
        _bytes.AsSpan(_searched, _length - _searched).Clear();
        _length = _searched;
        var problem = HeaderSummary.TryRead(this, out var facts);
        Summary = facts;
        if (problem == HeadError.None)
        {
            DecodePath();
            _isWellFormed = true;
            _pin = _hasCredentials ? new(_bytes) : default;
        }

        return problem;
    }

    /// <summary>Stores the decoded path after the head, unless it has no escapes.</summary>
    private void DecodePath()
    {
        var url = Line.Url.Path;
        var raw = new HeadRange(Line.Target.Start + url.Start, url.Length);
        Path = raw;
        if (raw.Of(_bytes).Contains((byte)'%'))
        {
            var start = _searched;
            EnsureCapacity(start + raw.Length);
            Path = new HeadRange(start, PercentEncoding.Decode(raw.Of(_bytes), _bytes.AsSpan(start), plusIsSpace: false));
        }
    }

    private void Append(ReadOnlySpan<byte> bytes)
    {
        EnsureCapacity(_length + bytes.Length);
        bytes.CopyTo(_bytes.AsSpan(_length));
        _length += bytes.Length;
    }

    private void EnsureCapacity(int bytes)
    {
        if (bytes <= _bytes.Length)
        {
            return;
        }

        var larger = ArrayPool<byte>.Shared.Rent(Math.Max(InitialArrayBytes, Math.Max(bytes, _bytes.Length * 2)));
        _bytes.AsSpan(0, _length).CopyTo(larger);
        if (_bytes.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(_bytes, clearArray: true);
        }

        _bytes = larger;
    }
}
