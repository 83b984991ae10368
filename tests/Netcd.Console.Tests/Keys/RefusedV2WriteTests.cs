using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.Processes;

namespace Netcd.Console.Tests.Keys;

[Collection(BrowserCollection.Name)]
public sealed class RefusedV2WriteTests(BrowserFixture browser)
{
    [Fact]
    public Task At_version_36_a_refused_v2_write_gives_its_reason_and_v3_works() => browser.VisitNewClusterAsync(
        new BrowserNewContextOptions(),
        memberCount: 1,
        async session =>
        {
            await session.V3.PutAsync("/size", "small");
            await session.SendAsync("POST", "/v2/members", $$"""{"peerURLs":["http://127.0.0.1:{{FreePorts.Take()}}"]}""");

            await session.OpenAsync("v3/keys?key=/size");
            await Assertions.Expect(session.ValuePanel).ToHaveTextAsync("small");
            await session.OpenAsync("keys/");
            await session.Page.Locator(".side").GetByRole(AriaRole.Button, new() { Name = "New" }).ClickAsync();
            await session.FillAsync("Path", "/colour");
            await session.ConfirmAsync("Create");

            await session.ExpectTextAsync("may be an etcd 3.6 or later");
        },
        "--dialect=3.6");
}
