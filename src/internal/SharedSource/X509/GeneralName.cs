using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Netcd.SharedSource.X509;

/// <summary>A subject alternative name (SAN), or the base of a name constraint (RFC 5280 §4.2.1.6).</summary>
internal readonly record struct GeneralName(int Kind, byte[] Value)
{
    public const string SanOid = "2.5.29.17";

    /// <summary>Any kind that Go does not know.</summary>
    public const int Other = 0;
    public const int Email = 1;
    public const int Dns = 2;
    public const int Url = 6;
    public const int Ip = 7;

    public string Text => Encoding.Latin1.GetString(Value);

    /// <exception cref="AsnContentException">The extension is malformed.</exception>
    public static List<GeneralName> ListOf(X509Certificate2 certificate)
    {
        List<GeneralName> names = [];
        if (certificate.Extensions[SanOid] is { } extension)
        {
            var list = new AsnReader(extension.RawData, AsnEncodingRules.DER).ReadSequence();
            while (list.HasData)
            {
                names.Add(Read(list));
            }
        }

        return names;
    }

    public static GeneralName Read(AsnReader reader) =>
        reader.PeekTag() is { TagClass: TagClass.ContextSpecific, IsConstructed: false, TagValue: Email or Dns or Url or Ip } tag
            ? new(tag.TagValue, reader.ReadOctetString(tag))
            : new(Other, reader.ReadEncodedValue().ToArray());
}
