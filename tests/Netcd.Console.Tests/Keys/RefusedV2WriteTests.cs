using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.Console.Tests.Keys;

[Collection(BrowserCollection.Name)]
public sealed class RefusedV2WriteTests(BrowserFixture browser)
{
    [Fact]
    public Task After_a_downgrade_a_refused_v2_write_gives_its_reason_and_v3_works() => browser.VisitNewClusterAsync(
        new BrowserNewContextOptions(),
        memberCount: 1,
        async session =>
        {
            await session.V3.PutAsync("/size", "small");
            await WaitForClusterVersionAsync(session, "3.6");
            await session.SendAsync("POST", "/v3/maintenance/downgrade", """{"action":"ENABLE","version":"3.5"}""");
            await WaitForClusterVersionAsync(session, "3.5");
            await session.SendAsync("POST", "/v2/members", $$"""{"peerURLs":["http://127.0.0.1:{{FreePorts.Take()}}"]}""");

            await session.OpenAsync("v3/keys?key=/size");
            await Assertions.Expect(session.ValuePanel).ToHaveTextAsync("small");
            await session.OpenAsync("keys/");
            await session.Page.Locator(".side").GetByRole(AriaRole.Button, new() { Name = "New" }).ClickAsync();
            await session.FillAsync("Path", "/colour");
            await session.ConfirmAsync("Create");

            await session.ExpectTextAsync("needs every member to run netcd");
        },
        "--dialect=3.6");

    private static async Task WaitForClusterVersionAsync(ConsoleSession session, string version) => await Poll.UntilAsync(
        $"the cluster version is {version}",
        async () =>
        {
            var response = await session.Cluster.SendAsync(RawRequest.Create("GET", "/version", [], null));
            return response.Body.Contains($"cluster\":\"{version}", StringComparison.Ordinal) ? version : null;
        },
        static () => "");
}
