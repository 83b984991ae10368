using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.SharedSource.X509;

namespace Netcd.SharedSource.Clients;

/// <summary>A client's file of certificates or keys as it was read, in any of the forms that a member takes.</summary>
internal sealed class PemFile(string path, byte[] content, bool isPipe)
{
    public string Path => path;

    public IReadOnlyList<PemBlock> Blocks { get; } = PemBlock.Read(content);

    private byte[] Content { get; } = content;

    public static PemFile Open(string path)
    {
        using var stream = File.OpenRead(path);
        using var content = new MemoryStream();
        stream.CopyTo(content);
        return new PemFile(System.IO.Path.GetFullPath(path), content.ToArray(), isPipe: !stream.CanSeek);
    }

    /// <summary>Reads the file again, unless it is a pipe. Returns this instance if nothing has changed.</summary>
    public PemFile Reread() =>
        !isPipe && File.ReadAllBytes(path) is var now && !now.AsSpan().SequenceEqual(Content) ? new(path, now, isPipe: false) : this;

    /// <summary>Returns at least one certificate. As Go does, it skips a broken block and trusts no <c>TRUSTED CERTIFICATE</c>.</summary>
    /// <exception cref="CryptographicException">There is none, or one is malformed.</exception>
    public X509Certificate2Collection LoadCertificates()
    {
        try
        {
            var encoded = Blocks.Where(static block => block.Label == "CERTIFICATE").Select(static block => block.Data).OfType<byte[]>();
            X509Certificate2Collection certificates = [.. encoded.Select(TrustMarks.LoadCertificate)];
            return certificates.Count > 0
                ? new MarkedCas(certificates, TrustMarks.ListDistrusted(TrustMarks.ListMarked(Blocks)))
                : throw new CryptographicException(
                    Blocks.Count == 0 && Content.Length > 0 ? WrongFileDiagnosis.NoBlock
                    : Blocks.Any(static block => block.Label.EndsWith("CERTIFICATE", StringComparison.Ordinal))
                        ? "it holds no complete certificate with the label CERTIFICATE"
                        : Format(WrongFileDiagnosis.Diagnose(Blocks, path, "certificate")) ?? "it holds no certificate in PEM or DER form");
        }
        catch (AsnContentException malformed)
        {
            throw new CryptographicException("x509: malformed certificate", malformed);
        }
    }

    /// <summary>Says why no certificate has found its key in this file.</summary>
    public string ExplainMissingKey() => Format(WrongFileDiagnosis.DiagnoseKeys(Blocks, path))
        ?? (PrivateKeys.ListIn(Blocks).Length > 0 ? "tls: private key does not match public key"
            : Blocks.Count == 0 && Content.Length > 0 ? $"tls: failed to parse private key ({WrongFileDiagnosis.NoBlock})"
            : "tls: failed to parse private key");

    private static string? Format((string Reason, string Advice)? diagnosis) =>
        diagnosis is var (reason, advice) ? $"{reason} ({advice})" : null;
}
