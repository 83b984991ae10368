using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.Processes;

namespace Netcd.Console.Tests.Serving;

/// <summary>One script runs in Node.js and in Chromium, under a name that leads to a member but is in none of its URLs.</summary>
[Collection(BrowserCollection.Name)]
public sealed class RebindingTests : IDisposable
{
    /// <summary>Returns the results of a write, a read, a read that imitates Node.js, a watch, and the three health pages.</summary>
    private const string Script = """
        async host => {
          const ask = async (path, options) => (await fetch(`http://${host}${path}`, options)).status;
          const headers = {'accept-language': '*', 'user-agent': 'node', 'accept-encoding': 'gzip, deflate', 'sec-fetch-mode': 'cors'};
          const watch = () => new Promise(resolve => {
            const socket = new WebSocket(`ws://${host}/v3/watch`);
            socket.onopen = () => resolve('open');
            socket.onerror = () => resolve('refused');
          });
          return [
            await ask('/v2/keys/a?value=1', {method: 'PUT'}), await ask('/v2/keys/'),
            await ask('/v2/keys/', {headers, referrerPolicy: 'no-referrer'}), await watch(),
            await ask('/health'), await ask('/livez'), await ask('/readyz'),
          ].join(' ');
        }
        """;

    private const string Served = "201 200 200 open 200 200 200";
    private const string Refused = "403 403 403 refused 200 200 200";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_program_of_Node_is_served()
    {
        using var server = await StartAsync();
        var program = $$"""
            require('node:dns').lookup = (name, options, done) => done(null, [{address: '127.0.0.1', family: 4}]);
            ({{Script}})('{{HostOf(server)}}').then(results => process.stdout.write(results, () => process.exit()));
            """;

        // The one in PATH, whose release eng/install-test-tools.sh has checked.
        var run = await ChildProcess.RunAsync("node", ["--eval", program], new Dictionary<string, string>());

        Assert.True(run.Output.TrimEnd() == Served, $"{run}");
    }

    [Theory]
    [InlineData("en-GB", "--cors=", Refused)]
    [InlineData(null, "--cors=", Refused)] // Headless, it then sends no Accept-Language.
    [InlineData(null, "--cors=http://console.example", Refused)]
    [InlineData("en-GB", "--host-whitelist=*,rebound.test", Served)] // As the chart names its Service.
    public async Task A_page_in_Chromium_gets_only_the_health_pages_unless_the_member_has_its_name(
        string? language, string flag, string expected)
    {
        using var server = await StartAsync(flag);
        using var playwright = await Playwright.CreateAsync();
        await using var chromium = await playwright.Chromium.LaunchAsync(new BrowserTypeLaunchOptions
        {
            ExecutablePath = Installed.Find("chromium-headless-shell"),
            Args = ["--host-resolver-rules=MAP rebound.test 127.0.0.1", "--no-proxy-server", "--disable-background-networking"],
        });
        var page = await chromium.NewPageAsync(new BrowserNewPageOptions { Locale = language });

        // From here on, the script has the origin of a foreign page whose name has been made to lead to the member.
        var opened = await page.GotoAsync($"http://{HostOf(server)}/health", new PageGotoOptions { Timeout = 0 });

        Assert.Equal(language, await opened!.Request.HeaderValueAsync("accept-language"));
        Assert.Equal(expected, await page.EvaluateAsync<string>(Script, HostOf(server)));
    }

    private static string HostOf(ServerProcess server) => $"rebound.test:{new Uri(server.Options.ClientUrl).Port}";

    private Task<ServerProcess> StartAsync(params string[] flags) => ServerProcess.StartAsync(
        ServerProgram.Netcd(typeof(RebindingTests).Assembly), new ServerOptions { DataDir = _directory.Child("data"), Extra = flags });
}
