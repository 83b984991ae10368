using System.Formats.Asn1;
using System.Numerics;
using System.Security.Cryptography.X509Certificates;
using Netcd.SharedSource.X509;

namespace Netcd.Tls;

/// <summary>Reads the serial numbers from certificate revocation lists (CRLs, RFC 5280 §5.1), in PEM or DER.</summary>
/// <remarks>As in etcd, only the serial number is checked, not the CRL's signature. The operator is responsible for the file.</remarks>
internal static class RevokedSerials
{
    /// <summary>Reads all CRLs in the file, because each CA has its own. Returns the issuers by serial number.</summary>
    /// <exception cref="TlsFileException">The file has no CRL, or a malformed one.</exception>
    public static ILookup<BigInteger, string> Read(string flag, string file)
    {
        var blocks = TlsFile.ReadBlocks(flag, file);
        PemBlock[] lists = [.. blocks.Where(block => block.Label.EndsWith("CRL", StringComparison.Ordinal))];
        if (lists.Length == 0 && WrongFileDiagnosis.Diagnose(blocks, file, "list of revoked certificates") is var (reason, advice))
        {
            throw new TlsFileException(flag, file, reason, advice);
        }

        try
        {
            return lists.Length > 0
                ? lists.SelectMany(list => Parse(list.Data ?? throw new AsnContentException()))
                    .ToLookup(static entry => entry.Serial, static entry => entry.Issuer)
                : throw new AsnContentException();
        }
        catch (AsnContentException)
        {
            throw new TlsFileException(
                flag, file, "x509: malformed certificate revocation list",
                blocks.Count > 0 ? "give lists in PEM or DER form; is the file complete?"
                : TlsFile.Read(flag, file).Length == 0 ? "the file is empty: write the list to it"
                : WrongFileDiagnosis.NoBlock);
        }
    }

    private static List<(BigInteger Serial, string Issuer)> Parse(byte[] bytes)
    {
        var serials = new List<(BigInteger, string)>();
        var list = new AsnReader(bytes, AsnEncodingRules.DER).ReadSequence().ReadSequence();
        if (list.PeekTag() == Asn1Tag.Integer)
        {
            list.ReadInteger(); // The version.
        }

        list.ReadSequence(); // The signature algorithm.
        var issuer = new X500DistinguishedName(list.ReadEncodedValue().Span).Name;
        ReadTime(list);
        if (list.HasData && IsTime(list.PeekTag()))
        {
            ReadTime(list);
        }

        if (list.HasData && list.PeekTag() == Asn1Tag.Sequence)
        {
            var entries = list.ReadSequence();
            while (entries.HasData)
            {
                serials.Add((entries.ReadSequence().ReadInteger(), issuer));
            }
        }

        return serials;
    }

    private static bool IsTime(Asn1Tag tag) =>
        tag == Asn1Tag.UtcTime || tag == Asn1Tag.GeneralizedTime;

    private static void ReadTime(AsnReader reader)
    {
        if (!IsTime(reader.PeekTag()))
        {
            throw new AsnContentException("There is no time where one has to be.");
        }

        reader.ReadEncodedValue();
    }
}
