using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.SharedSource.X509;

/// <summary>etcd asks for no certificate policy, but a CA may require that one holds for the whole path (RFC 5280 §6.1).</summary>
internal static class PolicyCheck
{
    public const string Policies = "2.5.29.32";
    public const string Mappings = "2.5.29.33";
    public const string Constraints = "2.5.29.36";
    public const string InhibitAny = "2.5.29.54";

    private const string AnyPolicy = "2.5.29.32.0";

    /// <param name="path">From the leaf up to the trusted CA, whose own extensions do not count.</param>
    public static bool Passes(IReadOnlyList<X509Certificate2> path)
    {
        // Each counts the certificates until its constraint takes effect.
        var (untilRequired, untilNoMapping, untilNoAny) = (int.MaxValue, int.MaxValue, int.MaxValue);
        HashSet<string> valid = [AnyPolicy];
        foreach (var certificate in path.SkipLast(1).Reverse())
        {
            var step = !ReferenceEquals(certificate, path[0]) && CertificateChecks.NamesIssuer(certificate, certificate) ? 0 : 1;
            HashSet<string> own = [.. ItemsOf(certificate, Policies).Select(static policy => policy.ReadObjectIdentifier())];
            var hasAny = own.Remove(AnyPolicy) && (untilNoAny > 0 || step == 0);
            valid = [.. valid.Contains(AnyPolicy) ? own : own.Intersect(valid), .. hasAny ? valid : []];

            var mapped = ItemsOf(certificate, Mappings)
                .Select(static pair => (From: pair.ReadObjectIdentifier(), To: pair.ReadObjectIdentifier()))
                .Where(pair => valid.Contains(pair.From) || valid.Contains(AnyPolicy)).ToList();
            valid.ExceptWith(mapped.Select(static pair => pair.From));
            valid.UnionWith(untilNoMapping > 0 ? mapped.Select(static pair => pair.To) : []);

            var constraints = ReaderOf(certificate, Constraints)?.ReadSequence();
            untilRequired = Math.Min(untilRequired - step, ReadCount(constraints, new Asn1Tag(TagClass.ContextSpecific, 0)));
            untilNoMapping = Math.Min(untilNoMapping - step, ReadCount(constraints, new Asn1Tag(TagClass.ContextSpecific, 1)));
            untilNoAny = Math.Min(untilNoAny - step, ReadCount(ReaderOf(certificate, InhibitAny), Asn1Tag.Integer));
        }

        return untilRequired > 0 || valid.Count > 0;
    }

    private static AsnReader? ReaderOf(X509Certificate2 certificate, string oid) =>
        certificate.Extensions[oid] is { } extension ? new AsnReader(extension.RawData, AsnEncodingRules.DER) : null;

    private static IEnumerable<AsnReader> ItemsOf(X509Certificate2 certificate, string oid)
    {
        var list = ReaderOf(certificate, oid)?.ReadSequence();
        while (list is { HasData: true })
        {
            yield return list.ReadSequence();
        }
    }

    private static int ReadCount(AsnReader? reader, Asn1Tag tag) =>
        reader is { HasData: true } && reader.PeekTag() == tag && reader.TryReadInt32(out var count, tag) && count >= 0
            ? count
            : int.MaxValue;
}
