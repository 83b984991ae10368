using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace Netcd.Ctl.Output;

/// <summary>
/// Preserves arguments that are not valid UTF-8. Each invalid byte is stored as a lone surrogate, which valid text never contains.
/// </summary>
internal static class ArgumentBytes
{
    private const char SurrogateBase = '\udc00';

    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        var chars = ArrayPool<char>.Shared.Rent(bytes.Length);
        var length = 0;
        while (!bytes.IsEmpty)
        {
            var status = Utf8.ToUtf16(bytes, chars.AsSpan(length), out var read, out var written, replaceInvalidSequences: false);
            length += written;
            if (status == OperationStatus.InvalidData)
            {
                chars[length++] = (char)(SurrogateBase + bytes[read++]);
            }

            bytes = bytes[read..];
        }

        var text = new string(chars, startIndex: 0, length);
        ArrayPool<char>.Shared.Return(chars);
        return text;
    }

    public static byte[] Encode(string text)
    {
        var bytes = new byte[Encoding.UTF8.GetByteCount(text)]; // It counts three for a lone surrogate.
        var length = 0;
        for (var rest = text.AsSpan(); !rest.IsEmpty;)
        {
            var status = Utf8.FromUtf16(rest, bytes.AsSpan(length), out var read, out var written, replaceInvalidSequences: false);
            length += written;
            if (status == OperationStatus.InvalidData)
            {
                bytes[length++] = (byte)(rest[read++] - SurrogateBase);
            }

            rest = rest[read..];
        }

        Array.Resize(ref bytes, length);
        return bytes;
    }
}
