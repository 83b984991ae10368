using System.Net.Security;
using Netcd.TestKit.Certificates;

namespace Netcd.Conformance.V2.Tests.Running;

/// <summary>The TLS certificates of a server pair and its clients.</summary>
internal sealed class PairCertificates : IDisposable
{
    private readonly CertificateFolder _directory = new();
    private readonly Dictionary<string, SslClientAuthenticationOptions> _clients = [];
    private readonly TestAuthority _ca;

    /// <param name="requireClientCerts">Whether the servers require client certificates.</param>
    public PairCertificates(bool requireClientCerts)
    {
        _ca = _directory.NewAuthority("authority");
        var server = _ca.Issue("server");
        string[] trusted = requireClientCerts ? ["--trusted-ca-file", _ca.File] : [];
        ServerFlags = ["--cert-file", server.CertFile, "--key-file", server.KeyFile, .. trusted];
    }

    /// <summary>The flags of both servers.</summary>
    public IReadOnlyList<string> ServerFlags { get; }

    /// <summary>Returns the TLS options for a client with the given common name.</summary>
    public SslClientAuthenticationOptions ForClient(string commonName)
    {
        if (!_clients.TryGetValue(commonName, out var client))
        {
            var options = new CertificateSpec { CommonName = commonName };
            client = _ca.ClientOptions(_ca.Issue($"client-{_clients.Count}", options));
            _clients.Add(commonName, client);
        }

        return client;
    }

    public void Dispose() => _directory.Dispose();
}
