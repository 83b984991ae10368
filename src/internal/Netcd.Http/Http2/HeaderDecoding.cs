using System.Buffers;
using System.Text;

namespace Netcd.Http.Http2;

/// <summary>Decodes request headers so that Kestrel accepts all that Go accepts.</summary>
/// <remarks>
/// Kestrel resets a stream whose authority is no valid host, or whose path holds <c>%00</c> or non-ASCII bytes, and has no setting
/// for either. It does let the caller choose each header's encoding, which runs after HPACK and before those checks.
/// </remarks>
internal static class HeaderDecoding
{
    /// <summary>
    /// Turns a target into the query of <c>/</c>, which Kestrel does not check. No byte decodes to the last character, so no
    /// client can send this prefix, and Kestrel never reuses such a string for the next request.
    /// </summary>
    private const string WrappedTargetPrefix = "/?\u0100";

    private static readonly SearchValues<byte> NameBytes =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789!$&'()-._~"u8);

    private static readonly SearchValues<byte> IPv6Bytes = SearchValues.Create("ABCDEFabcdef0123456789:."u8);
    private static readonly Encoding Authority = new AuthorityEncoding();
    private static readonly Encoding Target = new TargetEncoding();

    /// <summary>Returns the encoding of a header. Latin-1 keeps every byte.</summary>
    public static Encoding Select(string name) => name switch
    {
        ":path" => Target,
        ":authority" or "Host" => Authority,
        _ => Encoding.Latin1,
    };

    /// <summary>Returns the target as the client sent it, one character per byte.</summary>
    public static string UnwrapTarget(string rawTarget) =>
        rawTarget.StartsWith(WrappedTargetPrefix, StringComparison.Ordinal) ? rawTarget[WrappedTargetPrefix.Length..] : rawTarget;

    private static bool IsValidHost(ReadOnlySpan<byte> authority)
    {
        var colon = authority.LastIndexOf((byte)':');
        var hasPort = colon >= 0 && colon < authority.Length - 1
            && !authority[(colon + 1)..].ContainsAnyExceptInRange((byte)'0', (byte)'9');
        var host = hasPort ? authority[..colon] : authority;
        return host is [(byte)'[', .. var address, (byte)']']
            ? address.Length >= 3 && !address.ContainsAnyExcept(IPv6Bytes)
            : host.Length > 0 && !host.ContainsAnyExcept(NameBytes);
    }

    /// <summary>Drops an authority that is no host: gRPC clients send URLs, address lists and socket paths there.</summary>
    private sealed class AuthorityEncoding : DecodeOnlyEncoding
    {
        public override int GetCharCount(ReadOnlySpan<byte> bytes) => IsValidHost(bytes) ? bytes.Length : 0;

        public override int GetChars(ReadOnlySpan<byte> bytes, Span<char> chars) => IsValidHost(bytes) ? Latin1.GetChars(bytes, chars) : 0;

        public override int GetMaxCharCount(int byteCount) => byteCount;
    }

    /// <summary>Wraps a target that Kestrel would have to decode.</summary>
    private sealed class TargetEncoding : DecodeOnlyEncoding
    {
        public override int GetCharCount(ReadOnlySpan<byte> bytes) => PrefixFor(bytes).Length + bytes.Length;

        public override int GetChars(ReadOnlySpan<byte> bytes, Span<char> chars)
        {
            var prefix = PrefixFor(bytes);
            prefix.CopyTo(chars);
            return prefix.Length + Latin1.GetChars(bytes, chars[prefix.Length..]);
        }

        public override int GetMaxCharCount(int byteCount) => WrappedTargetPrefix.Length + byteCount;

        private static string PrefixFor(ReadOnlySpan<byte> target) =>
            target.Contains((byte)'%') || !Ascii.IsValid(target) ? WrappedTargetPrefix : "";
    }

    /// <summary>Routes every decoding overload to the two span methods.</summary>
    private abstract class DecodeOnlyEncoding : Encoding
    {
        public abstract override int GetCharCount(ReadOnlySpan<byte> bytes);

        public abstract override int GetChars(ReadOnlySpan<byte> bytes, Span<char> chars);

        public override int GetCharCount(byte[] bytes, int index, int count) => GetCharCount(bytes.AsSpan(index, count));

        public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex) =>
            GetChars(bytes.AsSpan(byteIndex, byteCount), chars.AsSpan(charIndex));

        // GetString calls these two; the base class would copy into new arrays.
        public override unsafe int GetCharCount(byte* bytes, int count) => GetCharCount(new ReadOnlySpan<byte>(bytes, count));

        public override unsafe int GetChars(byte* bytes, int byteCount, char* chars, int charCount) =>
            GetChars(new ReadOnlySpan<byte>(bytes, byteCount), new Span<char>(chars, charCount));

        public override int GetByteCount(char[] chars, int index, int count) => throw new NotSupportedException();

        public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
            throw new NotSupportedException();

        public override int GetMaxByteCount(int charCount) => throw new NotSupportedException();
    }
}
