using System.Buffers;

namespace Netcd.Http.Responses;

/// <summary>The headers that a handler added, serialized and sorted by name as in Go.</summary>
internal sealed class HeaderLines
{
    private const int InitialTextBytes = 256;
    private const int InitialLines = 8;

    private byte[] _text = [];
    private int _textBytes;
    private Line[] _lines = [];
    private int _count;

    /// <summary>The number of bytes that <see cref="CopyTo"/> writes.</summary>
    public int Bytes => _textBytes;

    public void Add(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        value = value.Trim(" \t\r\n"u8);
        var start = _textBytes;
        EnsureCapacity(name.Length + value.Length + ": \r\n".Length);
        Append(name);
        Append(": "u8);
        Append(value);
        ReplaceLineBreaks(_text.AsSpan(_textBytes - value.Length, value.Length));
        Append("\r\n"u8);
        Insert(new Line(start, name.Length, _textBytes - start));
    }

    public int CopyTo(Span<byte> destination)
    {
        var written = 0;
        foreach (var line in _lines.AsSpan(0, _count))
        {
            _text.AsSpan(line.Start, line.Bytes).CopyTo(destination[written..]);
            written += line.Bytes;
        }

        return written;
    }

    /// <summary>Clears the lines and returns the buffer to the pool.</summary>
    public void Clear()
    {
        if (_text.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(_text);
            _text = [];
        }

        _textBytes = 0;
        _count = 0;
    }

    private void EnsureCapacity(int bytes)
    {
        var needed = _textBytes + bytes;
        if (needed <= _text.Length)
        {
            return;
        }

        var larger = ArrayPool<byte>.Shared.Rent(Math.Max(needed, InitialTextBytes));
        _text.AsSpan(0, _textBytes).CopyTo(larger);
        if (_text.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(_text);
        }

        _text = larger;
    }

    private void Append(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(_text.AsSpan(_textBytes));
        _textBytes += bytes.Length;
    }

    /// <summary>Prevents response splitting: a line break in a value would start a new header.</summary>
    private static void ReplaceLineBreaks(Span<byte> value)
    {
        value.Replace((byte)'\r', (byte)' ');
        value.Replace((byte)'\n', (byte)' ');
    }

    /// <summary>A stable insertion: lines with the same name keep their order.</summary>
    private void Insert(Line line)
    {
        if (_count == _lines.Length)
        {
            Array.Resize(ref _lines, Math.Max(InitialLines, _count * 2));
        }

        var index = _count++;
        while (index > 0 && Name(line).SequenceCompareTo(Name(_lines[index - 1])) < 0)
        {
            _lines[index] = _lines[index - 1];
            index--;
        }

        _lines[index] = line;
    }

    private ReadOnlySpan<byte> Name(Line line) => _text.AsSpan(line.Start, line.NameBytes);

    private readonly record struct Line(int Start, int NameBytes, int Bytes);
}
