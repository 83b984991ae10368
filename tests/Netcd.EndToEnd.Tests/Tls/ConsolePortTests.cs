using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Tls;

/// <summary>The console's own ports at a member whose client URLs require a certificate, as under kubeadm.</summary>
public sealed class ConsolePortTests : IDisposable
{
    private readonly CertificateFolder _tls = new();

    public void Dispose() => _tls.Dispose();

    [Theory]
    [InlineData(false, "403", "is locked: the client URLs require a certificate")]
    [InlineData(true, "200", "serves the whole API without a client certificate")]
    public async Task A_plain_port_serves_nothing_unless_a_flag_asks_for_it(bool isAsked, string status, string warning)
    {
        var (own, client) = (_tls.Authority.Issue("server"), _tls.Authority.Issue("client"));
        var (plain, secure) = ($"http://127.0.0.1:{FreePorts.Take()}", $"https://127.0.0.1:{FreePorts.Take()}");
        var clients = $"https://127.0.0.1:{FreePorts.Take()}";
        using var server = ServerProcess.Launch(TestServers.Netcd, new ServerOptions
        {
            DataDir = _tls.Child("data"),
            Extra =
            [
                "--listen-client-urls", clients, "--advertise-client-urls", clients, "--console-urls", $"{plain},{secure}",
                "--cert-file", own.CertFile, "--key-file", own.KeyFile, "--trusted-ca-file", _tls.Authority.File, "--client-cert-auth",
                $"--console-without-client-cert={isAsked}",
            ],
        });
        await Poll.UntilLoggedAsync("ready to serve", () => server.Log);

        string[] put = ["-d", """{"key":"aw=="}"""];
        foreach (var request in (string[][])[[$"{plain}/v3/kv/put", .. put], [$"{plain}/v2/keys/"], [$"{plain}/console/"]])
        {
            var response = await CurlAsync(request);
            Assert.EndsWith(status, response, StringComparison.Ordinal);
            Assert.True(isAsked || response.Contains("--console-without-client-cert", StringComparison.Ordinal), response);
        }

        await Poll.UntilLoggedAsync(warning, () => server.Log);
        Assert.EndsWith("000", await CurlAsync([$"{secure}/v3/kv/put", .. put]), StringComparison.Ordinal);
        Assert.EndsWith(
            "200",
            await CurlAsync([$"{secure}/v3/kv/put", .. put, "--cert", client.CertFile, "--key", client.KeyFile]),
            StringComparison.Ordinal);
    }

    /// <summary>Returns the response's body, followed by its status.</summary>
    private async Task<string> CurlAsync(string[] arguments)
    {
        string[] all = ["-s", "-w", "%{http_code}", "--cacert", _tls.Authority.File, .. arguments];
        return (await ChildProcess.RunAsync(Installed.Find("curl"), all, new Dictionary<string, string>())).Output.TrimEnd();
    }
}
