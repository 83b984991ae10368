using Netcd.Ctl.Output;

namespace Netcd.Ctl.V3.Keys;

/// <summary>Reads lines from standard input, and keeps bytes that are not UTF-8.</summary>
internal sealed class LineReader(Stream input)
{
    private readonly byte[] _buffer = new byte[4096];
    private int _start;
    private int _end;

    /// <summary>Returns the next line without its newline, or null if the input ends before a newline.</summary>
    public async Task<string?> ReadAsync()
    {
        var line = new List<byte>();
        while (true)
        {
            var newline = Array.IndexOf(_buffer, (byte)'\n', _start, _end - _start);
            line.AddRange(_buffer.AsSpan(_start..(newline < 0 ? _end : newline)));
            if (newline >= 0)
            {
                _start = newline + 1;
                return ArgumentBytes.Decode([.. line]);
            }

            (_start, _end) = (0, await input.ReadAsync(_buffer));
            if (_end == 0)
            {
                return null;
            }
        }
    }
}
