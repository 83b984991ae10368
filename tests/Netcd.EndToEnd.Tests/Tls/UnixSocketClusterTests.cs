using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Tls;

/// <summary>Members that serve clients and each other on Unix sockets.</summary>
public sealed class UnixSocketClusterTests : IDisposable
{
    private readonly CertificateFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("unix")]
    [InlineData("unixs")]
    public async Task A_member_joins_and_replicates(string scheme)
    {
        var (a, b) = ($"{scheme}://{_folder.Child("a.sock")}", $"{scheme}://{_folder.Child("b.sock")}");
        using var first = await ServerProcess.StartAsync(TestServers.Netcd, OptionsOf("a", a));
        await CurlAsync("a", "/v2/keys/k", "-XPUT", "-d", "value=early");

        Assert.Contains(b, await CurlAsync("a", "/v2/members", "--json", $$"""{"peerURLs":["{{b}}"]}"""), StringComparison.Ordinal);
        using var second = await ServerProcess.StartAsync(
            TestServers.Netcd, OptionsOf("b", b) with { InitialCluster = $"a={a},b={b}", JoinsExisting = true });

        Assert.Contains(
            "\"value\":\"early\"", await CurlAsync("b", "/v2/keys/k?prevValue=early", "-XPUT", "-d", "value=late"),
            StringComparison.Ordinal);
        Assert.Contains("\"value\":\"late\"", await CurlAsync("a", "/v2/keys/k?quorum=true"), StringComparison.Ordinal);
    }

    private ServerOptions OptionsOf(string name, string peerUrl)
    {
        var options = new ServerOptions { Name = name, DataDir = _folder.Child(name), AdvertisedPeerUrl = peerUrl, ElectionMs = 1000 };
        return options with
        {
            Extra =
            [
                "--listen-peer-urls", peerUrl, "--listen-client-urls", $"{options.ClientUrl},unix://{_folder.Child($"{name}-client.sock")}",
                "--peer-cert-file", _folder.Good.CertFile, "--peer-key-file", _folder.Good.KeyFile,
                "--peer-trusted-ca-file", _folder.Authority.File,
            ],
        };
    }

    private async Task<string> CurlAsync(string member, string target, params string[] arguments)
    {
        var curl = await ChildProcess.RunAsync(
            Installed.Find("curl"),
            ["-sS", "--unix-socket", _folder.Child($"{member}-client.sock"), $"http://localhost{target}", .. arguments],
            new Dictionary<string, string>());
        return curl.Output + curl.Errors;
    }
}
