using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Tls;

/// <summary>Compares the ports for /health and /metrics only (--listen-metrics-urls) with etcd's, with and without TLS.</summary>
public sealed class MetricsPortTests : IDisposable
{
    private static readonly (string Method, string Target)[] Requests =
    [
        ("GET", "/health"), ("POST", "/health"), ("OPTIONS", "/health"), ("GET", "/health/"), ("GET", "//health"), ("GET", "/"),
        ("GET", "/version"), ("GET", "/v2/keys/"), ("PUT", "/v2/keys/a"), ("GET", "/v2/members"), ("GET", "/debug/vars"),
    ];

    private readonly CertificateFolder _tls = new();

    public void Dispose() => _tls.Dispose();

    [Fact]
    public async Task Metrics_ports_respond_as_in_etcd_and_require_a_certificate_only_over_TLS()
    {
        var (own, client) = (_tls.Authority.Issue("server"), _tls.Authority.Issue("client"));
        List<string> responses = [];
        foreach (var program in new[] { TestServers.Etcd, TestServers.Netcd })
        {
            var (plain, secure) = (FreePorts.Take(), FreePorts.Take());
            using var server = await ServerProcess.StartAsync(program, new ServerOptions
            {
                DataDir = _tls.Child(program.Name),
                SecureClientPort = FreePorts.Take(),
                Extra =
                [
                    "--listen-metrics-urls", $"http://127.0.0.1:{plain},https://127.0.0.1:{secure}", "--cert-file", own.CertFile,
                    "--key-file", own.KeyFile, "--trusted-ca-file", _tls.Authority.File, "--client-cert-auth",
                ],
            });

            responses.Add(await ResponsesAsync(plain));
            Assert.Contains("process_open_fds ", (await SendAsync(plain, "GET", "/metrics")).Body, StringComparison.Ordinal);
            string[] trusting = ["-sS", "--cacert", _tls.Authority.File, $"https://127.0.0.1:{secure}/health"];
            Assert.NotEqual(0, (await CurlAsync(trusting)).Status);
            Assert.Equal(
                "{\"health\":\"true\"}",
                (await CurlAsync([.. trusting, "--cert", client.CertFile, "--key", client.KeyFile])).Output.Trim());
        }

        Assert.Equal(responses[0], responses[1]);
    }

    /// <summary>Returns the responses to all requests, without the Date header.</summary>
    private static async Task<string> ResponsesAsync(int port)
    {
        List<string> responses = [];
        foreach (var (method, target) in Requests)
        {
            var response = await SendAsync(port, method, target);
            var headers = response.Head.Headers.Where(header => header.Name != "Date").Select(header => $"{header.Name}: {header.Value}");
            responses.Add($"{method} {target}\n{response.Head.StatusLine}\n{string.Join('\n', headers)}\n\n{response.Body}\n");
        }

        return string.Join('\n', responses);
    }

    private static async Task<RawResponse> SendAsync(int port, string method, string target)
    {
        using var connection = await RawConnection.OpenAsync(port);
        return await connection.ExchangeAsync(RawRequest.Create(method, target, headers: [], body: null));
    }

    private static Task<ChildProcess.ExitResult> CurlAsync(string[] arguments) =>
        ChildProcess.RunAsync(Installed.Find("curl"), arguments, new Dictionary<string, string>());
}
