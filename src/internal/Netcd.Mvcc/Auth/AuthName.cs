using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace Netcd.Mvcc.Auth;

/// <summary>Converts the name of a user or role between its bytes and a string, without loss.</summary>
/// <remarks>For etcd, a name is any bytes. One that is not UTF-8 becomes a lone surrogate, which valid text never contains.</remarks>
public static class AuthName
{
    private const char SurrogateBase = '\udc00';

    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        if (Utf8.IsValid(bytes))
        {
            return Encoding.UTF8.GetString(bytes);
        }

        var (name, length) = (new char[bytes.Length], 0);
        while (Utf8.ToUtf16(bytes, name.AsSpan(length), out var read, out var written, replaceInvalidSequences: false) is var status)
        {
            length += written;
            if (status == OperationStatus.Done)
            {
                break;
            }

            name[length++] = (char)(SurrogateBase + bytes[read]);
            bytes = bytes[(read + 1)..];
        }

        return new string(name, 0, length);
    }

    public static byte[] Encode(ReadOnlySpan<char> name)
    {
        var (bytes, length) = (new byte[Encoding.UTF8.GetByteCount(name)], 0);
        while (Utf8.FromUtf16(name, bytes.AsSpan(length), out var read, out var written, replaceInvalidSequences: false) is var status)
        {
            length += written;
            if (status == OperationStatus.Done)
            {
                break;
            }

            bytes[length++] = unchecked((byte)name[read]);
            name = name[(read + 1)..];
        }

        return length == bytes.Length ? bytes : bytes[..length];
    }
}
