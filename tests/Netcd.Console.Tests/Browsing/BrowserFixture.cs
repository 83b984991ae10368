using Microsoft.Playwright;
using Netcd.TestKit.Processes;

namespace Netcd.Console.Tests.Browsing;

/// <summary>Debian's Chromium and a three-member cluster, shared by all tests. Each test gets its own tab and an empty store.</summary>
public sealed class BrowserFixture : IAsyncLifetime
{
    /// <summary>
    /// Only detects a hang. A page load takes about a second of processor time, and beside the other test projects the browser may get a
    /// fifteenth of a core.
    /// </summary>
    private const int TimeoutMs = 90_000;

    private IPlaywright? _playwright;
    private IBrowser? _chromium;
    private IBrowserContext? _sharedContext;
    private ConsoleCluster? _cluster;

    public async ValueTask InitializeAsync()
    {
        Assertions.SetDefaultExpectTimeout(TimeoutMs);
        _playwright = await Playwright.CreateAsync();
        _chromium = await _playwright.Chromium.LaunchAsync(new BrowserTypeLaunchOptions
        {
            ExecutablePath = Installed.Find("chromium-headless-shell"),
            Args = ["--disable-quic", "--disable-component-update", "--disable-background-networking", "--disable-sync"],
            Timeout = TimeoutMs,
        });
    }

    public async ValueTask DisposeAsync()
    {
        await (_chromium?.CloseAsync() ?? Task.CompletedTask);
        _playwright?.Dispose();
        await (_cluster?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    /// <summary>
    /// Runs <paramref name="test"/>, which may change only keys, in a new tab. All such tests share one browser context, so its cache
    /// is warm.
    /// </summary>
    internal async Task VisitAsync(Func<ConsoleSession, Task> test)
    {
        var cluster = await GetEmptyClusterAsync();
        await RunInNewTabAsync(
            _sharedContext ??= await CreateContextAsync(new BrowserNewContextOptions()), page => test(new ConsoleSession(cluster, page)));
    }

    /// <summary>
    /// Runs a test in a new browser context: for another screen size or language, or for tests that change settings or the clock.
    /// </summary>
    internal async Task VisitAsync(BrowserNewContextOptions options, Func<ConsoleSession, Task> test)
    {
        var cluster = await GetEmptyClusterAsync();
        await OpenAsync(options, page => test(new ConsoleSession(cluster, page)));
    }

    /// <summary>Runs a test against its own cluster, for tests that change members or users.</summary>
    internal async Task VisitNewClusterAsync(
        BrowserNewContextOptions options, int memberCount, Func<ConsoleSession, Task> test, params string[] flags)
    {
        await using var cluster = await ConsoleCluster.StartAsync(memberCount, flags);
        await OpenAsync(options, page => test(new ConsoleSession(cluster, page)));
    }

    /// <summary>Runs a test against a single member that needs more than flags.</summary>
    internal async Task VisitNewMemberAsync(
        BrowserNewContextOptions options, Func<ServerOptions, ServerOptions> configure, Func<ConsoleSession, Task> test)
    {
        await using var cluster = await ConsoleCluster.StartAsync(memberCount: 1, configure);
        await OpenAsync(options, page => test(new ConsoleSession(cluster, page)));
    }

    /// <summary>Runs a test on a blank page in a new browser context.</summary>
    internal async Task OpenAsync(BrowserNewContextOptions options, Func<IPage, Task> test)
    {
        await using var context = await CreateContextAsync(options);
        await RunInNewTabAsync(context, test);
    }

    private async Task<ConsoleCluster> GetEmptyClusterAsync()
    {
        _cluster ??= await ConsoleCluster.StartAsync(memberCount: 3);
        await _cluster.ClearAsync();
        return _cluster;
    }

    private async Task<IBrowserContext> CreateContextAsync(BrowserNewContextOptions options)
    {
        options.Locale ??= "en-GB";
        options.TimezoneId ??= "Europe/Berlin";
        options.ViewportSize ??= new ViewportSize { Width = 1200, Height = 760 };
        options.ReducedMotion ??= ReducedMotion.Reduce; // No test looks at animations.
        var context = await _chromium!.NewContextAsync(options);
        context.SetDefaultTimeout(TimeoutMs);
        return context;
    }

    /// <exception cref="Xunit.Sdk.XunitException">The page violated its own security policy, or a script failed.</exception>
    private static async Task RunInNewTabAsync(IBrowserContext context, Func<IPage, Task> test)
    {
        List<string> errors = [];
        var page = await context.NewPageAsync();
        page.PageError += (_, error) => errors.Add(error);
        page.Console += (_, message) =>
        {
            // Responses such as 404, and members that are down, are not errors of the page.
            if (message.Type == "error" && !message.Text.StartsWith("Failed to load resource", StringComparison.Ordinal))
            {
                errors.Add(message.Text);
            }
        };
        List<string> failedRequests = [];
        page.RequestFailed += (_, request) => failedRequests.Add($"{request.Url}: {request.Failure}");
        try
        {
            await test(page);
        }
        catch (Exception failure) when (failure is PlaywrightException or TimeoutException)
        {
            // A timeout does not name its cause.
            Assert.Fail(string.Join('\n', [failure.Message, .. errors, .. failedRequests.TakeLast(10), failure.StackTrace]));
        }
        finally
        {
            await page.CloseAsync();
        }

        Assert.Empty(errors);
    }
}

/// <summary>Runs the browser tests sequentially: a cluster and a browser need both cores.</summary>
[CollectionDefinition(Name)]
public sealed class BrowserCollection : ICollectionFixture<BrowserFixture>
{
    public const string Name = "Browser";
}
