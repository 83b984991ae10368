using System.Collections.Immutable;
using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Http.Tls;

/// <summary>The client's identity from the handshake. A feature of every TLS connection. Immutable.</summary>
/// <param name="CommonNames">
/// The common names of the verified client certificate and then of its CAs, in chain order, with an empty string for a certificate that
/// has none. Empty if no certificate was requested.
/// </param>
public sealed record TlsPeer(ImmutableArray<string> CommonNames)
{
    private const string CommonNameOid = "2.5.4.3";

    /// <summary>The common name of the client certificate itself; null if there is none.</summary>
    public string? CommonName => CommonNames is [{ Length: > 0 } own, ..] ? own : null;

    /// <summary>Returns a certificate's common name, or null. If there are several, the last one wins, as in Go.</summary>
    public static string? CommonNameOf(X509Certificate2 certificate)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        string? name = null;
        foreach (var part in certificate.SubjectName.EnumerateRelativeDistinguishedNames(reversed: false).SelectMany(Split))
        {
            if (part.GetSingleElementType().Value == CommonNameOid)
            {
                name = part.GetSingleElementValue();
            }
        }

        return name;
    }

    /// <summary>Gives each attribute of a part such as <c>CN=root+O=team</c> a part of its own, as .NET reads only those.</summary>
    private static IEnumerable<X500RelativeDistinguishedName> Split(X500RelativeDistinguishedName part)
    {
        if (!part.HasMultipleElements)
        {
            return [part];
        }

        var attributes = new AsnReader(part.RawData, AsnEncodingRules.DER).ReadSetOf(skipSortOrderValidation: true);
        var name = new AsnWriter(AsnEncodingRules.DER);
        using (name.PushSequence())
        {
            while (attributes.HasData)
            {
                using var single = name.PushSetOf();
                name.WriteEncodedValue(attributes.ReadEncodedValue().Span);
            }
        }

        return new X500DistinguishedName(name.Encode()).EnumerateRelativeDistinguishedNames(reversed: false);
    }
}
