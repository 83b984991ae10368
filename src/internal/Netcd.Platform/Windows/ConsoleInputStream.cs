using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Platform.Windows;

/// <summary>Reads typed lines as UTF-8 with Unix line endings. Ctrl-Z at the start of a line ends the input.</summary>
internal sealed class ConsoleInputStream(SafeFileHandle console) : Stream
{
    private const int ChunkLength = 2048;
    private const char EndOfInput = '\u001a';

    private readonly Encoder _encoder = Encoding.UTF8.GetEncoder();
    private Memory<byte> _pending;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override int Read(byte[] buffer, int offset, int count)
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

        count = Math.Min(count, _pending.Length);
        _pending[..count].CopyTo(buffer.AsMemory(offset));
        _pending = _pending[count..];
        return count;
    }

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            console.Dispose();
        }

        base.Dispose(disposing);
    }
}
