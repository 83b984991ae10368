using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.SharedSource.X509;

/// <summary>The names that a CA may sign for (RFC 5280 §4.2.1.10). As in Go, they restrict only SANs.</summary>
internal sealed record NameConstraints(List<GeneralName> Permitted, List<GeneralName> Excluded)
{
    public const string Oid = "2.5.29.30";

    public bool HasUnknownKind => Permitted.Concat(Excluded).Any(static name => name.Kind == GeneralName.Other);

    /// <exception cref="AsnContentException">The extension is malformed.</exception>
    public static NameConstraints Parse(X509Extension extension)
    {
        var reader = new AsnReader(extension.RawData, AsnEncodingRules.DER).ReadSequence();
        var constraints = new NameConstraints(ReadSubtrees(reader, tagValue: 0), ReadSubtrees(reader, tagValue: 1));
        reader.ThrowIfNotEmpty();
        return constraints;
    }

    /// <summary>Returns null if the certificate has none.</summary>
    public static NameConstraints? Of(X509Certificate2 ca) => ca.Extensions[Oid] is { } extension ? Parse(extension) : null;

    public bool Allows(GeneralName name)
    {
        if (name.Kind == GeneralName.Other)
        {
            return true;
        }

        var permitted = Permitted.FindAll(one => one.Kind == name.Kind);
        return (name.Kind == GeneralName.Ip || DomainOf(name) is not null)
            && (permitted.Count == 0 || permitted.Exists(one => Covers(one, name)))
            && !Excluded.Exists(one => one.Kind == name.Kind && (Covers(one, name) || IsWildcardFor(name, one)));
    }

    private static List<GeneralName> ReadSubtrees(AsnReader reader, int tagValue)
    {
        List<GeneralName> bases = [];
        var tag = new Asn1Tag(TagClass.ContextSpecific, tagValue, isConstructed: true);
        var subtrees = reader.HasData && reader.PeekTag() == tag ? reader.ReadSequence(tag) : null;
        while (subtrees is { HasData: true })
        {
            bases.Add(GeneralName.Read(subtrees.ReadSequence()));
        }

        return bases;
    }

    /// <summary>Returns null if the name has no domain that a constraint could be compared with.</summary>
    private static string? DomainOf(GeneralName name)
    {
        var text = name.Text;
        var domain = name.Kind switch
        {
            GeneralName.Email => text.LastIndexOf('@') > 0 ? text[(text.LastIndexOf('@') + 1)..] : null,
            GeneralName.Url => Uri.TryCreate(text, UriKind.Absolute, out var url)
                && url is { Host.Length: > 0, HostNameType: not (UriHostNameType.IPv4 or UriHostNameType.IPv6) } ? url.Host : null,
            _ => text,
        };
        return domain is null or "" || domain.Split('.').All(IsLabel) ? domain : null;

        static bool IsLabel(string label) => label.Length > 0 && !label.AsSpan().ContainsAnyExceptInRange('!', '~');
    }

    private static bool Covers(GeneralName constraint, GeneralName name)
    {
        if (name.Kind == GeneralName.Ip)
        {
            var length = name.Value.Length; // The constraint is an address and its mask.
            return constraint.Value.Length == 2 * length
                && Enumerable.Range(0, length).All(at => ((name.Value[at] ^ constraint.Value[at]) & constraint.Value[length + at]) == 0);
        }

        var (text, domain) = (constraint.Text, DomainOf(name) ?? "");
        if (name.Kind == GeneralName.Email && text.Contains('@', StringComparison.Ordinal))
        {
            return text.Equals(name.Text, StringComparison.OrdinalIgnoreCase)
                && text.StartsWith(name.Text[..^domain.Length], StringComparison.Ordinal);
        }

        return text.Length == 0 || domain.Equals(text, StringComparison.OrdinalIgnoreCase)
            || domain.EndsWith(text[0] == '.' ? text : $".{text}", StringComparison.OrdinalIgnoreCase);
    }

    private static bool IsWildcardFor(GeneralName name, GeneralName host) =>
        name.Kind == GeneralName.Dns && name.Text.Equals($"*.{host.Text.Split('.', 2)[^1]}", StringComparison.OrdinalIgnoreCase);
}
