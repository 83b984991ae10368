using System.Formats.Asn1;

namespace Netcd.SharedSource.X509;

/// <summary>One certificate, key or CRL in a PEM (RFC 7468) or DER file.</summary>
/// <param name="Label">Its PEM label.</param>
/// <param name="Data">Its DER bytes; null if it is malformed or truncated.</param>
/// <param name="IsEncrypted">Whether it is password-protected.</param>
internal sealed record PemBlock(string Label, byte[]? Data, bool IsEncrypted = false)
{
    private const string Begin = "-----BEGIN ";
    private const string Dashes = "-----";
    private const byte IntegerTag = 0x02;
    private const byte OidTag = 0x06;
    private const byte SequenceTag = 0x30;

    /// <summary>Whether it was read as DER, without the lines of PEM.</summary>
    public bool IsDer { get; private init; }

    /// <summary>Reads all blocks, in order. Ignores any text around them.</summary>
    public static IReadOnlyList<PemBlock> Read(byte[] content)
    {
        var text = SavedText.DecodeLeniently(content);
        if (text.Contains(Begin, StringComparison.Ordinal))
        {
            // With \n in place of its line breaks, as in JSON, a file is not cut off: it is no PEM.
            var blocks = ReadPem(DropComments(text));
            return blocks.TrueForAll(static block => block.Data is null) && text.Contains($@"{Dashes}\", StringComparison.Ordinal)
                ? []
                : blocks;
        }

        // The tag is also the character "0", so look for a byte that no text has: a long length, or the start of a short key.
        return content is [SequenceTag, > 0x7F, ..] or [SequenceTag, _, IntegerTag, ..] or [SequenceTag, _, SequenceTag, _, OidTag, ..]
            ? ReadDer(content)
            : [];
    }

    private static bool HasLines(string text) => text.AsSpan().Trim().ContainsAny('\r', '\n');

    /// <summary>As in Go, a # before its first line takes a CA out of a bundle.</summary>
    private static string DropComments(string text) =>
        HasLines(text) ? string.Join('\n', text.Split('\r', '\n').Where(static line => !line.TrimStart().StartsWith('#'))) : text;

    private static List<PemBlock> ReadPem(string text)
    {
        var blocks = new List<PemBlock>();
        var start = text.IndexOf(Begin, StringComparison.Ordinal);
        while (start >= 0)
        {
            var next = text.IndexOf(Begin, start + Begin.Length, StringComparison.Ordinal);
            var part = next < 0 ? text[start..] : text[start..next];
            var labelEnd = part.IndexOf(Dashes, Begin.Length, StringComparison.Ordinal);
            var label = labelEnd < 0 ? "" : part[Begin.Length..labelEnd];
            var end = label.Length > 0 ? part.IndexOf($"-----END {label}{Dashes}", labelEnd + Dashes.Length, StringComparison.Ordinal) : -1;
            if (end > 0)
            {
                blocks.Add(ParseBlock(label, part[(labelEnd + Dashes.Length)..end]));
            }
            else if (StartsLine(text, start))
            {
                blocks.Add(new PemBlock(label, Data: null));
            }

            start = next;
        }

        return blocks;
    }

    /// <summary>Whether the BEGIN marker starts a line. Within a line it may be part of a comment.</summary>
    private static bool StartsLine(string text, int start) =>
        text.AsSpan(0, start).TrimEnd(" \t\"'") is [] or [.., '\n' or '\r'];

    private static PemBlock ParseBlock(string label, string body)
    {
        var header = body.LastIndexOf(':'); // RFC 1421 headers, which openssl writes for keys.
        var lineEnd = header < 0 ? 0 : body.AsSpan(header).IndexOfAny('\r', '\n');
        var base64 = header < 0 ? body : body[(lineEnd < 0 ? body.Length : header + lineEnd)..];
        var isEncrypted = label.StartsWith("ENCRYPTED", StringComparison.Ordinal)
            || (header >= 0 && body.AsSpan(0, header).Contains("Proc-Type", StringComparison.Ordinal)
                && body.Contains("ENCRYPTED", StringComparison.Ordinal));
        return new PemBlock(label, Base64Text.TryDecode(base64) is { Length: > 0 } data ? data : null, isEncrypted);
    }

    /// <summary>Reads concatenated DER values, as <c>cat</c> produces them.</summary>
    private static List<PemBlock> ReadDer(byte[] bytes)
    {
        var blocks = new List<PemBlock>();
        var rest = bytes.AsMemory();
        while (rest.Span.IndexOfAnyExcept("\r\n"u8) >= 0)
        {
            try
            {
                AsnDecoder.ReadEncodedValue(rest.Span, AsnEncodingRules.BER, out _, out _, out var length);
                var label = DerLabel.Detect(rest[..length]);
                blocks.Add(new PemBlock(label, rest[..length].ToArray(), label == DerLabel.EncryptedKey) { IsDer = true });
                rest = rest[length..];
            }
            catch (AsnContentException)
            {
                blocks.Add(new PemBlock(blocks.Count > 0 ? blocks[^1].Label : "CERTIFICATE", Data: null));
                break;
            }
        }

        return blocks;
    }
}
