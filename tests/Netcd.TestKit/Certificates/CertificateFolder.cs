using Netcd.TestKit.Processes;

namespace Netcd.TestKit.Certificates;

/// <summary>The certificates and CAs of a test, created on demand and deleted with the test.</summary>
public sealed class CertificateFolder : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly List<TestAuthority> _authorities = [];
    private TestAuthority? _authority;
    private TestAuthority? _untrustedAuthority;
    private IssuedCertificate? _good;

    public string Path => _directory.Path;

    /// <summary>The CA that the test trusts.</summary>
    public TestAuthority Authority => _authority ??= NewAuthority("ca");

    /// <summary>A CA that the test does not trust.</summary>
    public TestAuthority UntrustedAuthority => _untrustedAuthority ??= NewAuthority("stranger");

    /// <summary>A fully valid certificate issued by <see cref="Authority"/>.</summary>
    public IssuedCertificate Good => _good ??= Authority.Issue("good");

    public string Child(string name) => _directory.Child(name);

    /// <summary>Creates a self-signed CA.</summary>
    /// <param name="name">Its common name and file name.</param>
    /// <param name="rsaBits">The RSA key size, or null for an ECDSA key.</param>
    public TestAuthority NewAuthority(string name, int? rsaBits = null)
    {
        var authority = new TestAuthority(name, Path, rsaBits: rsaBits);
        _authorities.Add(authority);
        return authority;
    }

    public void Dispose()
    {
        _authorities.ForEach(authority => authority.Dispose());
        _directory.Dispose();
    }
}
