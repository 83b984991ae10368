using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;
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

    private ServerOptions WithTls(ServerOptions options) => options with
    {
        Extra =
        [
            "--console-urls", $"https://127.0.0.1:{FreePorts.Take()}", "--cert-file", _certificates.Good.CertFile, "--key-file",
            _certificates.Good.KeyFile,
        ],
    };
}
