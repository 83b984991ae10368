using System.Formats.Asn1;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Unicode;

namespace Netcd.SharedSource.X509;

/// <summary>Whom a certificate names: its common name, and the hosts that it is valid for.</summary>
internal static class CertificateNames
{
    private const string CommonNameOid = "2.5.4.3";

    /// <summary>Returns the common name, or null. If there are several, the last one wins, as in Go.</summary>
    /// <exception cref="AsnContentException">The subject is malformed.</exception>
    public static string? CommonNameOf(X509Certificate2 certificate)
    {
        string? name = null;
        for (var parts = new AsnReader(certificate.SubjectName.RawData, AsnEncodingRules.DER).ReadSequence(); parts.HasData;)
        {
            for (var attributes = parts.ReadSetOf(skipSortOrderValidation: true); attributes.HasData;)
            {
                var attribute = attributes.ReadSequence();
                name = attribute.ReadObjectIdentifier() == CommonNameOid ? ReadText(attribute) : name;
            }
        }

        return name;
    }

    /// <summary>Whether the first certificate of a valid path is for a host name or address.</summary>
    /// <param name="path">The path.</param>
    /// <param name="host">The host.</param>
    /// <param name="allowsCommonName">Whether the common name stands in if there are no SANs. The CAs' constraints then bind it.</param>
    public static bool IsValidFor(X509Certificate2[] path, string host, bool allowsCommonName)
    {
        var names = GeneralName.ListOf(path[0]);
        if (names.Count > 0 || !allowsCommonName || CommonNameOf(path[0]) is not { } text)
        {
            return names.Exists(name => Matches(name, host));
        }

        var common = IPAddress.TryParse(text, out var address)
            ? new GeneralName(GeneralName.Ip, (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).GetAddressBytes())
            : new GeneralName(GeneralName.Dns, Encoding.UTF8.GetBytes(text));
        return Matches(common, host) && path.Skip(1).All(ca => NameConstraints.Of(ca)?.Allows(common) != false);
    }

    /// <summary>A wildcard stands for the first label. The zone of an address does not count.</summary>
    private static bool Matches(GeneralName name, string host)
    {
        if (IPAddress.TryParse(host, out var address))
        {
            return name is { Kind: GeneralName.Ip, Value.Length: 4 or 16 }
                && new IPAddress(name.Value).MapToIPv6().Equals(new IPAddress(address.GetAddressBytes()).MapToIPv6());
        }

        var wanted = WithoutFinalDot(host);
        var dot = wanted.IndexOf('.', StringComparison.Ordinal);
        string[] patterns = dot > 0 ? [wanted, $"*{wanted[dot..]}"] : [wanted];
        return wanted.Length > 0 && name.Kind == GeneralName.Dns
            && patterns.Contains(WithoutFinalDot(name.Text), StringComparer.OrdinalIgnoreCase);
    }

    private static string WithoutFinalDot(string name) => name.EndsWith('.') ? name[..^1] : name;

    /// <summary>The framework refuses <c>*</c> and <c>&amp;</c> in a PrintableString, which older tools wrote and Go reads.</summary>
    private static string? ReadText(AsnReader value)
    {
        var bytes = value.PeekContentBytes().Span;
        var type = (UniversalTagNumber)value.PeekTag().TagValue;
        return type switch
        {
            UniversalTagNumber.PrintableString when Ascii.IsValid(bytes) => Encoding.ASCII.GetString(bytes),
            UniversalTagNumber.T61String => (Utf8.IsValid(bytes) ? Encoding.UTF8 : Encoding.Latin1).GetString(bytes),
            UniversalTagNumber.BMPString when bytes is [.., 0, 0] => value.ReadCharacterString(type)[..^1],
            UniversalTagNumber.PrintableString or UniversalTagNumber.UTF8String or UniversalTagNumber.IA5String
                or UniversalTagNumber.NumericString or UniversalTagNumber.BMPString => value.ReadCharacterString(type),
            _ => null,
        };
    }
}
