using System.Text.Json.Nodes;
using Microsoft.Playwright;
using Netcd.TestKit.RawHttp;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.Browsing;

/// <summary>A page object for the console. It finds elements by role and accessible name, as users and screen readers do.</summary>
internal sealed class ConsoleSession(ConsoleCluster cluster, IPage page)
{
    public ConsoleCluster Cluster { get; } = cluster;

    public IPage Page { get; } = page;

    public ILocator Tree => Page.GetByRole(AriaRole.Tree);

    public V3TestClient V3 => Cluster.V3;

    public ILocator Main => Page.GetByRole(AriaRole.Main);

    public ILocator ValuePanel => Page.GetByRole(AriaRole.Tabpanel);

    public ILocator Editor => Main.GetByRole(AriaRole.Textbox, new() { Name = "Value" });

    public ILocator Dialog => Page.GetByRole(AriaRole.Dialog);

    /// <summary>Opens the console of the first member at a view, such as <c>keys/app</c>.</summary>
    public async Task OpenAsync(string view)
    {
        await Page.GotoAsync($"{ConsoleCluster.ConsoleUrl(Cluster.Running[0])}#/{view}");
        await Expect(Page.GetByRole(AriaRole.Main)).Not.ToBeEmptyAsync();
    }

    /// <summary>Opens the list of v2 changes, and waits for its watch. An earlier write may not be listed.</summary>
    public Task OpenLiveAsync() => Page.RunAndWaitForRequestAsync(
        () => OpenAsync("live/"), static request => request.Url.Contains("wait=true", StringComparison.Ordinal));

    public ILocator Row(string name) =>
        Tree.GetByRole(AriaRole.Treeitem).Filter(new() { Has = Page.Locator(".name").GetByText(name, new() { Exact = true }) });

    public Task ClickButtonAsync(string button) =>
        Page.Locator("main").GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();

    public Task ClickLinkAsync(string name) => Page.GetByRole(AriaRole.Link, new() { Name = name, Exact = true }).First.ClickAsync();

    public Task ClickTabAsync(string name) => Page.GetByRole(AriaRole.Tab, new() { Name = name }).ClickAsync();

    /// <summary>Waits until the tree shows exactly these names.</summary>
    public Task ExpectRowsAsync(params string[] names) => Expect(Tree.Locator(".name")).ToHaveTextAsync(names);

    /// <summary>Submits the login dialog, and leaves it open if that fails.</summary>
    public async Task LogInAsync(string name, string password)
    {
        await Page.Locator("header").GetByRole(AriaRole.Button, new() { Name = "Log in" }).ClickAsync();
        await FillAsync("Name", name);
        await FillAsync("Password", password);
        await ConfirmAsync("Log in");
    }

    public async Task TurnAuthOnAsync(string rootPassword)
    {
        await ClickButtonAsync("Turn on");
        await FillAsync("Password of root", rootPassword);
        await FillAsync("Type it once more", rootPassword);
        await ConfirmAsync("Turn on");
    }

    /// <summary>Confirms a deletion or a revocation.</summary>
    public async Task DestroyAsync(string name, string button = "Delete")
    {
        await FillAsync("To confirm", name);
        await ConfirmAsync(button);
    }

    /// <summary>Clicks the button that closes a dialog.</summary>
    public Task ConfirmAsync(string button) => Dialog.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();

    public Task FillAsync(string label, string text) => Dialog.GetByLabel(label).FillAsync(text);

    /// <summary>Waits until a text is visible.</summary>
    public Task ExpectTextAsync(string text) => Expect(Page.GetByText(text).First).ToBeVisibleAsync();

    /// <summary>Sends a request as another client would, with an optional JSON body.</summary>
    public Task SendAsync(string method, string target, string? json = null) =>
        SendAsync(target, RawRequest.Create(method, target, [("Content-Type", "application/json")], json));

    /// <summary>Writes a key with extra options or a binary value.</summary>
    public Task SendFormAsync(string target, string form) => SendAsync(target, RawRequest.WithForm("PUT", target, form));

    /// <summary>Lets each member report these figures to the page.</summary>
    public async Task FakeProbesAsync(Action<JsonNode> fill)
    {
        var members = (await Cluster.Members[0].TryReadAsync("/netcd/members"))!["members"]!.AsArray();
        await Page.RouteAsync("**/netcd/probes", route =>
        {
            var reports = members.Select(static member => new JsonObject { ["id"] = $"{member!["id"]}" }).ToList();
            reports.ForEach(fill);
            return route.FulfillAsync(new() { Json = reports });
        });
    }

    /// <summary>Holds the requests for a URL back until the result is completed.</summary>
    public async Task<TaskCompletionSource> StallAsync(string url)
    {
        var release = new TaskCompletionSource();
        await Page.RouteAsync(url, async route =>
        {
            await release.Task;
            await route.ContinueAsync();
        });
        return release;
    }

    public Task ExpectDialogClosedAsync() => Expect(Dialog).ToHaveCountAsync(0);

    private async Task SendAsync(string target, RawRequest request)
    {
        var response = await Cluster.SendAsync(request);
        Assert.True(response.Status is >= 200 and < 300, $"{target}: {response.Status} {response.Body}");
    }
}
