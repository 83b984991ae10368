using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Platform.Windows;

/// <summary>Writes to standard output or standard error: unchanged to a file or pipe, and decoded from UTF-8 to a console.</summary>
internal sealed class HandleOutputStream(SafeFileHandle handle) : WriteOnlyStream
{
    private const int ChunkLength = 2048;

    /// <summary>Keeps a character that is split between two writes. Null unless the handle is a console.</summary>
    private readonly Decoder? _decoder = Kernel32.GetConsoleMode(handle, out _) ? Encoding.UTF8.GetDecoder() : null;

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            buffer = buffer[(_decoder is null ? WriteBytes(buffer) : WriteText(_decoder, buffer))..];
        }
    }

    private int WriteBytes(ReadOnlySpan<byte> buffer) => Kernel32.WriteFile(handle, buffer, buffer.Length, out var written, overlapped: 0)
        ? written
        : throw SystemCallException.OfLastCall();

    private int WriteText(Decoder decoder, ReadOnlySpan<byte> buffer)
    {
        Span<char> text = stackalloc char[ChunkLength];
        decoder.Convert(buffer, text, flush: false, out var consumed, out var length, out _);
        for (text = text[..length]; !text.IsEmpty; text = text[length..])
        {
            SystemCallException.ThrowIfFailed(WindowsErrors.Of(Kernel32.WriteConsole(handle, text, text.Length, out length, reserved: 0)));
        }

        return consumed;
    }
}
