using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Platform.Windows;

/// <summary>Reads typed lines as UTF-8 with Unix line endings. Ctrl-Z at the start of a line ends the input.</summary>
internal sealed class ConsoleInputStream(SafeFileHandle console) : ReadOnlyStream
{
    private const int ChunkLength = 2048;
    private const char EndOfInput = '\u001a';

    private readonly Encoder _encoder = Encoding.UTF8.GetEncoder();
    private Memory<byte> _pending;

    public override int Read(Span<byte> buffer)
    {
        Span<char> text = stackalloc char[ChunkLength];
        while (_pending.IsEmpty)
        {
            SystemCallException.ThrowIfFailed(WindowsErrors.Of(Kernel32.ReadConsole(console, text, text.Length, out var read, control: 0)));
            if (read == 0 || text[0] == EndOfInput)
            {
                return 0;
            }

            var bytes = new byte[Encoding.UTF8.GetMaxByteCount(read)];
            var line = new string(text[..read]).Replace("\r", "", StringComparison.Ordinal);
            _pending = bytes.AsMemory(0, _encoder.GetBytes(line, bytes, flush: false));
        }

        var count = Math.Min(buffer.Length, _pending.Length);
        _pending.Span[..count].CopyTo(buffer);
        _pending = _pending[count..];
        return count;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            console.Dispose();
        }

        base.Dispose(disposing);
    }
}
