using System.Globalization;
using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.Serving;

[Collection(BrowserCollection.Name)]
public sealed class TlsTests(BrowserFixture browser) : IDisposable
{
    private readonly CertificateFolder _certificates = new();

    public void Dispose() => _certificates.Dispose();

    [Fact]
    public Task A_console_behind_TLS_edits_and_follows_keys_and_shows_its_member() =>
        browser.VisitNewMemberAsync(new BrowserNewContextOptions { IgnoreHTTPSErrors = true }, WithTls, async session =>
    {
        await session.V3.PutAsync("colour", "red");
        await session.OpenAsync("v3/keys?key=colour");
        await session.ClickButtonAsync("Edit");
        await session.Editor.FillAsync("green");
        await session.ClickButtonAsync("Save");
        await Expect(session.ValuePanel).ToHaveTextAsync("green");
        await session.V3.PutAsync("colour", "blue");
        await Expect(session.ValuePanel).ToHaveTextAsync("blue");

        await session.ClickLinkAsync("Members");
        await session.ExpectTextAsync(" free");
    });

    [Fact]
    public async Task A_guest_does_not_get_the_rights_of_the_certificate_with_which_a_call_is_passed_on()
    {
        var (root, port) = (_certificates.Authority.Issue("root"), FreePorts.Take());
        using var member = await ServerProcess.StartAsync(ServerProgram.Netcd(typeof(TlsTests).Assembly), new ServerOptions
        {
            DataDir = _certificates.Child("data"),
            ClientTls = _certificates.Authority.ClientOptions(_certificates.Authority.Issue("client", new() { Subject = "O=tests" })),
            Extra =
            [
                $"--console-urls=http://127.0.0.1:{port}", "--console-without-client-cert", "--client-cert-auth", "--bcrypt-cost=4",
                $"--cert-file={root.CertFile}", $"--key-file={root.KeyFile}", $"--trusted-ca-file={_certificates.Authority.File}",
            ],
        });
        var id = ulong.Parse($"{(await member.CallAsync("maintenance/status", "{}"))["leader"]}", CultureInfo.InvariantCulture);
        await member.EnableRootAsync("secret");
        using var console = await RawConnection.OpenAsync(port);
        Task<RawResponse> DefragmentAsync(string? token) =>
            console.ExchangeAsync(V3Gateway.Request($"maintenance/defragment?member={id:x}", "{}", token));

        Assert.Contains("user name is empty", (await DefragmentAsync(token: null)).Body, StringComparison.Ordinal);
        Assert.Equal(200, (await DefragmentAsync(await member.LogInAsync("root:secret"))).Status);
    }

    private ServerOptions WithTls(ServerOptions options) => options with
    {
        Extra =
        [
            "--console-urls", $"https://127.0.0.1:{FreePorts.Take()}", "--cert-file", _certificates.Good.CertFile, "--key-file",
            _certificates.Good.KeyFile,
        ],
    };
}
