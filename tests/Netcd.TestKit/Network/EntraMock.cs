using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.TestKit.Network;

/// <summary>Stands in for Azure's issuers of tokens, and for an empty container, over TLS on the loopback.</summary>
/// <remarks>A token names the proof for which it was issued.</remarks>
public sealed class EntraMock : IDisposable
{
    public const string Proof = "test-identity";

    private readonly CertificateFolder _certificates = new();
    private readonly TcpListener _listener = new(IPAddress.Loopback, FreePorts.Take());
    private readonly X509Certificate2 _certificate;

    public EntraMock()
    {
        _certificate = X509Certificate2.CreateFromPemFile(_certificates.Good.CertFile, _certificates.Good.KeyFile);
        _listener.Start();
        new Thread(Serve) { IsBackground = true }.Start();
    }

    public string Url => $"https://{_listener.LocalEndpoint}";

    /// <summary>The Authorization header of the last listing.</summary>
    public string? LastAuthorization { get; private set; }

    /// <summary>Variables that lead each source of the SDK's default chain here, and so none to a metadata address.</summary>
    public Dictionary<string, string> Variables => new()
    {
        ["AZURE_STORAGE_SERVICE_ENDPOINT"] = $"{Url}/account",
        ["AZURE_STORAGE_CONNECTION_STRING"] = "",
        ["AZURE_STORAGE_KEY"] = "",
        ["AZURE_STORAGE_SAS_TOKEN"] = "",
        ["AZURE_TOKEN_CREDENTIALS"] = "prod", // No developer's tool is started.
        ["AZURE_AUTHORITY_HOST"] = Url,
        ["AZURE_POD_IDENTITY_AUTHORITY_HOST"] = Url,
        ["IDENTITY_ENDPOINT"] = $"{Url}/managed",
        ["IDENTITY_HEADER"] = Proof,
        ["SSL_CERT_FILE"] = _certificates.Authority.File,
        ["http_proxy"] = $"http://{_listener.LocalEndpoint}", // Any other request ends here, and fails.
        ["https_proxy"] = $"http://{_listener.LocalEndpoint}",
        ["no_proxy"] = "127.0.0.1",
    };

    public void Dispose()
    {
        _listener.Dispose();
        _certificate.Dispose();
        _certificates.Dispose();
    }

    private void Serve()
    {
        while (_listener.Server.IsBound)
        {
            try
            {
                using var tls = new SslStream(_listener.AcceptTcpClient().GetStream());
                tls.AuthenticateAsServer(_certificate);
                var (status, body) = Handle(ReadRequest(tls));
                var type = body.StartsWith('<') ? "xml" : "json";
                tls.Write(Encoding.ASCII.GetBytes(
                    $"HTTP/1.1 {status} -\r\nConnection: close\r\nContent-Type: application/{type}\r\n"
                    + $"Content-Length: {body.Length}\r\n\r\n{body}"));
            }
            catch (Exception ended) when (ended is IOException or AuthenticationException)
            {
                // The client has left.
            }
            catch (Exception ended) when (ended is SocketException or InvalidOperationException)
            {
                return;
            }
        }
    }

    private static string ReadRequest(Stream stream)
    {
        using var reader = new StreamReader(stream, Encoding.ASCII, leaveOpen: true);
        var request = new StringBuilder();
        var bodyBytes = 0;
        while (reader.ReadLine() is { Length: > 0 } line)
        {
            request.Append(line).Append('\n');
            bodyBytes = line.Split(": ") is ["Content-Length", var number] && int.TryParse(number, out var length) ? length : bodyBytes;
        }

        var body = new char[bodyBytes];
        return request.Append(body, 0, bodyBytes > 0 ? reader.ReadBlock(body) : 0).ToString();
    }

    private (int Status, string Body) Handle(string request)
    {
        if (request.StartsWith("GET /account/", StringComparison.Ordinal))
        {
            LastAuthorization = request.Split('\n')
                .FirstOrDefault(static line => line.StartsWith("Authorization: ", StringComparison.Ordinal));
            return (200, """<EnumerationResults ServiceEndpoint="a" ContainerName="b"><Blobs/><NextMarker/></EnumerationResults>""");
        }

        string[] proofs = ["client_assertion=", "client_secret=", "X-IDENTITY-HEADER: "];
        var expiry = DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeSeconds();
        var proof = proofs.FirstOrDefault(name => request.Contains(name + Proof, StringComparison.OrdinalIgnoreCase));
        return proof?.TrimEnd('=', ':', ' ') is { } token
            ? (200, $$"""{"token_type":"Bearer","access_token":"{{token}}","expires_in":3600,"expires_on":"{{expiry}}"}""")
            : (401, """{"error":"invalid_client","error_description":"no such identity"}""");
    }
}
