using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Certificates;

/// <summary>Real servers and clients accept what the <c>cert</c> commands write.</summary>
public sealed class CertClusterTests : IDisposable
{
    private static readonly Dictionary<string, string> Variables = [];

    private readonly CertWorkspace _certs = new();
    private readonly List<ChildProcess> _members = [];

    private string[] Alice =>
    [
        "--cacert", _certs.PathOf("clients/alice/client-ca.pem"), "--cert", _certs.PathOf("clients/alice/client.pem"),
        "--key", _certs.PathOf("clients/alice/client-key.pem"),
    ];

    public void Dispose()
    {
        _members.ForEach(member => member.Dispose());
        _certs.Dispose();
    }

    [Fact]
    [Trait("Tier", "Integration")]
    public async Task Netcd_and_two_etcds_form_a_cluster_with_mutual_TLS_and_serve_renewed_certificates()
    {
        (string Name, string Folder, string Program, int Port)[] members =
        [
            ("it's: #1", "it%27s%3A%20%231", ServerProgram.Netcd(typeof(CertClusterTests).Assembly).Path, FreePorts.Take()),
            ("no", "no", ServerProgram.Etcd.Path, FreePorts.Take()), // A Boolean in YAML, unless it is quoted.
            ("010", "010", ServerProgram.Etcd35.Path, FreePorts.Take()),
        ];
        await _certs.RunAsync(
            "init", "--data-root", _certs.Parent,
            "--initial-cluster", string.Join(',', members.Select(member => $"{member.Name}=http://127.0.0.1:{FreePorts.Take()}")),
            "--client-urls", string.Join(',', members.Select(member => $"{member.Name}=https://127.0.0.1:{member.Port}")));
        await _certs.RunAsync("add-client", "alice");
        await File.AppendAllTextAsync(_certs.PathOf($"members/{members[0].Folder}/netcd.yml"), "enable-console: true\n");
        foreach (var member in members)
        {
            var settings = _certs.PathOf($"members/{member.Folder}/netcd.yml");
            _members.Add(ChildProcess.Start(member.Program, ["--config-file", settings], Variables));
        }

        foreach (var member in members)
        {
            await Poll.UntilAsync(
                $"{member.Name} takes a write",
                async () => (await CurlAsync(member.Port, "v3/kv/put", [.. Alice, "-d", """{"key":"YQ==","value":"Yg=="}"""])).Status == 0
                    ? "yes"
                    : null,
                () => string.Concat(_members.Select(process => process.Errors)));
        }

        await _certs.RunAsync("renew");

        foreach (var member in members)
        {
            var get = await EtcdctlV3.TryRunAsync($"https://localhost:{member.Port}", [.. Alice, "get", "a"]);
            Assert.True(get.Output == "a\nb\n", get.Errors);
            Assert.Equal(_certs.Certificate($"members/{member.Folder}/server.pem").Thumbprint, await ServedThumbprintAsync(member.Port));
            Assert.NotEqual(0, (await CurlAsync(member.Port, "version", Alice[..2])).Status);
        }

        string[] browser =
        [
            .. Alice[..2], "--cert-type", "P12", "--cert", _certs.PathOf("clients/alice/client.p12"),
            "--pass", _certs.Read("clients/alice/client.p12.password").Trim(),
        ];
        Assert.Contains("<html", (await CurlAsync(members[0].Port, "console/", browser)).Output, StringComparison.Ordinal);
    }

    private static Task<ChildProcess.ExitResult> CurlAsync(int port, string path, string[] flags) => ChildProcess.RunAsync(
        Installed.Find("curl"), ["--fail", "--noproxy", "*", "--max-time", "20", .. flags, $"https://127.0.0.1:{port}/{path}"], Variables);

    private async Task<string> ServedThumbprintAsync(int port)
    {
        using var connection = new TcpClient();
        await connection.ConnectAsync("127.0.0.1", port);
        await using var tls = new SslStream(connection.GetStream());
        using var client = X509Certificate2.CreateFromPemFile(Alice[3], Alice[5]);
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPem(_certs.Read("ca/client-ca.pem"));
        await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "127.0.0.1",
            ClientCertificates = [client],
            CertificateChainPolicy = policy,
        });
        return tls.RemoteCertificate?.GetCertHashString() ?? "";
    }
}
