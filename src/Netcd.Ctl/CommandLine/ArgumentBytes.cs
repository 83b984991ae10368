using System.Buffers;
using System.Text;

namespace Netcd.Ctl.CommandLine;

/// <summary>
/// Preserves arguments that are not valid UTF-8. Each invalid byte is stored as a lone surrogate, which valid text never contains.
/// </summary>
internal static class ArgumentBytes
{
    private const char SurrogateBase = '\udc00';

    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder();
        while (!bytes.IsEmpty)
        {
            if (Rune.DecodeFromUtf8(bytes, out var rune, out var length) == OperationStatus.Done)
            {
                text.Append(rune);
            }
            else
            {
                length = 1;
                text.Append((char)(SurrogateBase + bytes[0]));
            }

            bytes = bytes[length..];
        }

        return text.ToString();
    }

    public static byte[] Encode(string text)
    {
        var bytes = new ArrayBufferWriter<byte>();
        var rest = text.AsSpan();
        while (!rest.IsEmpty)
        {
            if (Rune.DecodeFromUtf16(rest, out var rune, out var length) == OperationStatus.Done)
            {
                bytes.Advance(rune.EncodeToUtf8(bytes.GetSpan(4)));
            }
            else
            {
                bytes.Write([(byte)(rest[0] - SurrogateBase)]);
            }

            rest = rest[length..];
        }

        return bytes.WrittenSpan.ToArray();
    }
}
