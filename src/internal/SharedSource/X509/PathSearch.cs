using System.Security.Cryptography.X509Certificates;

namespace Netcd.SharedSource.X509;

/// <summary>Tries every path from one certificate to a trusted CA, by Go's rules (decision 20). It knows no TLS library.</summary>
/// <param name="trusted">The CAs. They need not be roots.</param>
/// <param name="sent">What the other side sent besides its certificate, in any order.</param>
/// <param name="use">The extended key usage that all of the path must allow.</param>
/// <param name="now">The time at which all of the path must be valid.</param>
/// <param name="ed25519">Null if this program cannot verify such signatures.</param>
internal sealed class PathSearch(
    X509Certificate2Collection trusted, X509Certificate2Collection sent, string use, DateTimeOffset now, Ed25519Verifier? ed25519)
{
    public const string UnknownAuthority = "x509: certificate signed by unknown authority";
    public const string DistrustedAuthority = $"{UnknownAuthority} (a CA of its chain is marked as distrusted)";

    /// <summary>Bounds the search, as in Go.</summary>
    private const int SignatureChecksMax = 100;

    private readonly List<X509Certificate2> _path = [];
    private int _signatureChecks;
    private string? _problem;
    private string? _hint;

    /// <summary>The CAs that no path may have, in any of their certificates.</summary>
    public IEnumerable<X509Certificate2> Distrusted { get; init; } = [];

    public CertificatePath Run(X509Certificate2 leaf)
    {
        _path.Add(leaf);
        _problem = FindOwnProblem(leaf);
        return _problem is null && (CertificateChecks.IsAmong(leaf, trusted) ? TryFinish() : TryExtend())
            ? new CertificatePath([.. _path], Problem: null)
            : CertificatePath.Refused(_problem ?? _hint ?? UnknownAuthority);
    }

    /// <summary>Applies every date, constraint, key usage and mark of distrust to a path that the system's library has found.</summary>
    /// <remarks>
    /// That library vouches only for what is not known here: other signature algorithms, other spellings of an issuer's name, and other
    /// critical extensions. A trusted CA may also lack basic constraints.
    /// </remarks>
    public bool Confirms(X509Certificate2[] path)
    {
        foreach (var next in path)
        {
            var isIssuer = _path.Count == 0
                || (MaySign(next, isCaByDefault: _path.Count == path.Length - 1) && !CertificateSignature.IsWeak(_path[^1])
                    && FindLengthProblem(next) is null);
            if (!isIssuer || HasDuplicates(next) || CertificateChecks.FindValidityProblem(next, now) is not null)
            {
                return false;
            }

            _path.Add(next);
        }

        return path.Length > 0 && TryFinish();
    }

    private bool TryExtend() =>
        IssuersIn(trusted).Any(issuer => TryAdd(issuer, isTrusted: true))
        || IssuersIn(sent).Any(issuer => TryAdd(issuer, isTrusted: false));

    /// <summary>A key identifier only sets the order.</summary>
    private X509Certificate2[] IssuersIn(X509Certificate2Collection candidates)
    {
        var child = _path[^1];
        var keyId = child.Extensions["2.5.29.35"]?.RawData ?? [];
        return
        [
            .. candidates.Where(issuer => CertificateChecks.NamesIssuer(child, issuer) && !_path.Exists(one => IsSameParty(one, issuer)))
                .OrderByDescending(one => one.Extensions["2.5.29.14"]?.RawData is [_, _, .. var id] && keyId.AsSpan().IndexOf(id) > 0),
        ];
    }

    private bool TryAdd(X509Certificate2 issuer, bool isTrusted)
    {
        if (++_signatureChecks > SignatureChecksMax)
        {
            _problem = "x509: signature check attempts limit reached while verifying certificate chain";
            return false;
        }

        if (FindSignatureProblem(_path[^1], issuer, isTrusted) is { } hint)
        {
            _hint ??= hint;
            return false;
        }

        if ((FindOwnProblem(issuer) ?? FindLengthProblem(issuer)) is { } problem)
        {
            _problem ??= problem;
            return false;
        }

        _path.Add(issuer);
        if (isTrusted ? TryFinish() : TryExtend())
        {
            return true;
        }

        _path.RemoveAt(_path.Count - 1);
        return false;
    }

    /// <summary>Checks the path as a whole. A trusted CA has signed it, so a stranger cannot make this slow.</summary>
    private bool TryFinish()
    {
        var problem = !_path.TrueForAll(one => CertificateChecks.Allows(one, use)) ? "x509: certificate specifies an incompatible key usage"
            : !Enumerable.Range(0, _path.Count).All(AllowsNamesBelow)
                ? "x509: a root or intermediate certificate is not authorized to sign for this name"
            : !PolicyCheck.Passes(_path) ? "x509: all candidate chains have invalid policies"
            : Distrusted.Any(ca => _path.Exists(one => HasSameKey(one, ca))) ? DistrustedAuthority
            : null;
        _problem = problem ?? _problem;
        return problem is null;
    }

    private bool AllowsNamesBelow(int position) => NameConstraints.Of(_path[position]) is not { } constraints
        || _path.Take(position).SelectMany(GeneralName.ListOf).All(constraints.Allows);

    private string? FindSignatureProblem(X509Certificate2 child, X509Certificate2 issuer, bool isTrusted)
    {
        if (!MaySign(issuer, isCaByDefault: isTrusted && issuer.Version < 3))
        {
            var name = string.Concat((CertificateNames.CommonNameOf(issuer) ?? issuer.Subject)
                .Where(static character => !char.IsControl(character)).Take(100));
            return $"{UnknownAuthority} (possibly because of \"x509: invalid signature: parent certificate cannot sign this kind of "
                + $"certificate\" while trying to verify candidate authority certificate \"{name}\")";
        }

        return CertificateSignature.IsWeak(child) ? "x509: cannot verify signature: insecure algorithm"
            : CertificateSignature.IsBy(child, issuer, ed25519) ? null
            : $"{UnknownAuthority} (its signature does not match)";
    }

    private string? FindOwnProblem(X509Certificate2 certificate) =>
        HasDuplicates(certificate) ? "x509: certificate contains duplicate extensions"
        : certificate.Extensions.Any(extension => !IsHandled(extension, certificate)) ? "x509: unhandled critical extension"
        : CertificateChecks.FindValidityProblem(certificate, now);

    private string? FindLengthProblem(X509Certificate2 issuer) =>
        ConstraintsOf(issuer) is { HasPathLengthConstraint: true } constraints && _path.Count - 1 > constraints.PathLengthConstraint
            ? "x509: too many intermediates for path length constraint"
            : null;

    private static bool MaySign(X509Certificate2 issuer, bool isCaByDefault)
    {
        var usages = issuer.Extensions.OfType<X509KeyUsageExtension>().FirstOrDefault()?.KeyUsages ?? X509KeyUsageFlags.None;
        return (ConstraintsOf(issuer)?.CertificateAuthority ?? isCaByDefault)
            && (usages == X509KeyUsageFlags.None || usages.HasFlag(X509KeyUsageFlags.KeyCertSign));
    }

    private static bool HasDuplicates(X509Certificate2 certificate) =>
        certificate.Extensions.DistinctBy(static extension => extension.Oid?.Value).Count() < certificate.Extensions.Count;

    private static bool IsHandled(X509Extension extension, X509Certificate2 owner) => !extension.Critical || extension.Oid?.Value switch
    {
        GeneralName.SanOid => GeneralName.ListOf(owner).Exists(static name => name.Kind != GeneralName.Other),
        NameConstraints.Oid => !NameConstraints.Parse(extension).HasUnknownKind,

        // Key usage, basic constraints, CRL distribution points and extended key usage.
        "2.5.29.15" or "2.5.29.19" or "2.5.29.31" or "2.5.29.37" => true,
        PolicyCheck.Policies or PolicyCheck.Mappings or PolicyCheck.Constraints or PolicyCheck.InhibitAny => true,
        _ => false,
    };

    private static X509BasicConstraintsExtension? ConstraintsOf(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509BasicConstraintsExtension>().FirstOrDefault();

    private static bool HasSameKey(X509Certificate2 one, X509Certificate2 other) =>
        one.SubjectName.RawData.AsSpan().SequenceEqual(other.SubjectName.RawData)
        && one.GetPublicKey().AsSpan().SequenceEqual(other.GetPublicKey());

    /// <summary>Ends the loops of CAs that have signed each other.</summary>
    private static bool IsSameParty(X509Certificate2 one, X509Certificate2 other) => HasSameKey(one, other)
        && (one.Extensions[GeneralName.SanOid]?.RawData).AsSpan().SequenceEqual(other.Extensions[GeneralName.SanOid]?.RawData);
}

/// <summary>The certificates from the other side's own up to a trusted CA; or none, and Go's error message.</summary>
internal sealed record CertificatePath(X509Certificate2[] Certificates, string? Problem)
{
    public static CertificatePath Refused(string problem) => new([], problem);
}
