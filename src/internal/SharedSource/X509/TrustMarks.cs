using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.SharedSource.X509;

/// <summary>The uses that OpenSSL's <c>TRUSTED CERTIFICATE</c> lists after a certificate. Systems mark distrusted CAs so.</summary>
internal static class TrustMarks
{
    private const string Label = "TRUSTED CERTIFICATE";

    private static readonly string[] Uses = [CertificateChecks.ServerUse, CertificateChecks.ClientUse];
    private static readonly Lazy<ILookup<string, X509Certificate2>> SystemMarks =
        new(static () => ListDistrusted(ReadSystemBlocks(), isSystem: true));

    /// <summary>The CAs that the trust store of Linux distrusts, by use. The framework loads them like any other.</summary>
    public static ILookup<string, X509Certificate2> OfSystem => SystemMarks.Value;

    /// <summary>Returns, by use, the certificates that are rejected for it or are trusted only for others.</summary>
    /// <param name="blocks">Each is a certificate, which marks may follow.</param>
    /// <param name="isSystem">A system may list its public CAs only for servers. Go still takes those for clients.</param>
    public static ILookup<string, X509Certificate2> ListDistrusted(IEnumerable<byte[]> blocks, bool isSystem = false) =>
        blocks.SelectMany(block => Uses.Where(use => Distrusts(block, use, isSystem)), static (block, use) => (Use: use, Block: block))
            .ToLookup(static one => one.Use, static one => LoadCertificate(one.Block));

    /// <summary>Joins the results of <see cref="ListDistrusted"/> for two files.</summary>
    public static ILookup<string, X509Certificate2>? Merge(
        ILookup<string, X509Certificate2>? one, ILookup<string, X509Certificate2>? other) =>
        one is null || other is null
            ? one ?? other
            : one.Concat(other).SelectMany(static cas => cas, static (cas, ca) => (Use: cas.Key, Ca: ca))
                .ToLookup(static mark => mark.Use, static mark => mark.Ca);

    /// <summary>Loads the certificate of a block, without its marks.</summary>
    public static X509Certificate2 LoadCertificate(byte[] block)
    {
        var encoded = new AsnReader(block, AsnEncodingRules.BER).ReadEncodedValue().Span;
        return X509CertificateLoader.LoadCertificate(encoded);
    }

    /// <summary>Returns the blocks that may have marks.</summary>
    public static IEnumerable<byte[]> ListMarked(IEnumerable<PemBlock> blocks) =>
        blocks.Where(static block => block.Label == Label).Select(static block => block.Data).OfType<byte[]>();

    private static bool Distrusts(byte[] block, string use, bool isSystem)
    {
        try
        {
            var reader = new AsnReader(block, AsnEncodingRules.BER);
            reader.ReadEncodedValue();
            var marks = reader.HasData ? reader.ReadSequence() : reader;
            return (Lists(marks, Asn1Tag.Sequence, use) == false && !(isSystem && use == CertificateChecks.ClientUse))
                || Lists(marks, new Asn1Tag(TagClass.ContextSpecific, 0, isConstructed: true), use) == true;
        }
        catch (AsnContentException)
        {
            return false; // What follows the certificate is no list of marks.
        }
    }

    /// <summary>Reads an optional list of uses. Returns null if it is absent.</summary>
    private static bool? Lists(AsnReader marks, Asn1Tag tag, string use)
    {
        if (!marks.HasData || marks.PeekTag() != tag)
        {
            return null;
        }

        List<string> uses = [];
        for (var list = marks.ReadSequence(tag); list.HasData;)
        {
            uses.Add(list.ReadObjectIdentifier());
        }

        return uses.Contains(use) || uses.Contains(CertificateChecks.AnyUse);
    }

    private static List<byte[]> ReadSystemBlocks()
    {
        var folders = (Environment.GetEnvironmentVariable("SSL_CERT_DIR") ?? "/etc/ssl/certs:/etc/pki/tls/certs").Split(':');
        var files = folders.Where(Directory.Exists).SelectMany(static folder => Directory.GetFiles(folder, "*", new EnumerationOptions()));
        files = OperatingSystem.IsLinux() ? files.Append(Environment.GetEnvironmentVariable("SSL_CERT_FILE") ?? "") : [];
        return [.. ListMarked(files.SelectMany(ReadIfMarked))];
    }

    private static IReadOnlyList<PemBlock> ReadIfMarked(string file)
    {
        try
        {
            var content = File.Exists(file) ? File.ReadAllBytes(file) : [];
            return content.AsSpan().IndexOf("TRUSTED CERTIFICATE"u8) >= 0 ? PemBlock.Read(content) : [];
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return []; // Then no CA of it is trusted either.
        }
    }
}
