using System.Buffers;
using System.Globalization;
using System.Text;
using Netcd.Platform;

namespace Netcd.Ctl.Output;

/// <summary>Keeps Unicode's bidirectional overrides from a terminal, where a stored name could use them to look like another.</summary>
/// <remarks>They appear as <c>\u202e</c>, which leaves JSON valid. A write must not end within a character.</remarks>
internal sealed class BidiEscapingStream(Stream terminal) : WriteOnlyStream
{
    private const byte FirstByte = 0xe2;

    /// <summary>Also true for embeddings and isolates, but not for the marks that ordinary right-to-left text has.</summary>
    public static bool IsOverride(int character) => character is (>= 0x202a and <= 0x202e) or (>= 0x2066 and <= 0x2069);

    public static string Escape(int character) => string.Create(CultureInfo.InvariantCulture, $"\\u{character:x4}");

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        var escaped = new ArrayBufferWriter<byte>();
        while (buffer.IndexOf(FirstByte) is >= 0 and var start)
        {
            Rune.DecodeFromUtf8(buffer[start..], out var rune, out var length);
            escaped.Write(buffer[..start]);
            escaped.Write(IsOverride(rune.Value) ? Encoding.ASCII.GetBytes(Escape(rune.Value)) : buffer.Slice(start, length));
            buffer = buffer[(start + length)..];
        }

        escaped.Write(buffer);
        terminal.Write(escaped.WrittenSpan);
    }
}
