using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.Members;

/// <summary>Operates three etcd members with kubeadm's kind of certificates, through a proxy. The steps share one cluster.</summary>
[Collection(BrowserCollection.Name)]
public sealed class EtcdOperationTests(BrowserFixture browser) : IDisposable
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(90);

    private readonly CertificateFolder _tls = new();

    public void Dispose() => _tls.Dispose();

    [Fact]
    public async Task The_console_tells_the_truth_and_its_actions_work()
    {
        // With authentication on, etcd's gateway refuses a certificate that has a common name.
        var client = _tls.Authority.Issue("client", new() { Subject = "O=proxy", ExtendedKeyUsages = [CertificateSpec.ClientAuthOid] });
        var withoutV2 = ServerProgram.Etcd35 with { Arguments = [] };
        await using var etcd = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(withoutV2, members: 3) with
        {
            UsesV2 = false,
            HasPeerTls = true,
            ClientTls = _tls.Authority.ClientOptions(client),
            ExtraFlags =
            [
                .. CertificateFlags("--", _tls.Good), .. CertificateFlags("--peer-", _tls.Good), "--client-cert-auth",
                "--peer-client-cert-auth", "--quota-backend-bytes=4000000", "--bcrypt-cost=4",
                "--strict-reconfig-check=false", // It would refuse a new member for the first five seconds.
            ],
            Configure = static options => options with { ElectionMs = 3000 }, // A move of the leadership must end within it.
        });
        var console = $"http://127.0.0.1:{FreePorts.Take()}";
        using var proxy = await ServerProcess.StartAsync(ServerProgram.Netcd(typeof(EtcdOperationTests).Assembly), new ServerOptions
        {
            DataDir = _tls.Child("proxy"),
            InitialCluster = $"n1={etcd.Members[0].Options.PeerUrl}",
            Extra =
                ["--proxy=on", $"--console-urls={console}", .. CertificateFlags("--", client), .. CertificateFlags("--peer-", _tls.Good)],
        });

        await browser.OpenAsync(new BrowserNewContextOptions(), async page =>
        {
            var session = new ConsoleSession(new ConsoleCluster(etcd), page);
            await page.GotoAsync($"{console}/console/#/v3/members");
            await session.ExpectTextAsync("3 of 3 voting members are reachable");
            await Expect(page.Locator("td[data-name=Version]")).ToContainTextAsync(["3.5.", "3.5.", "3.5."]);

            await MoveTheLeadershipAsync(session, etcd);
            await ClearNoSpaceAsync(session, etcd);
            await AddStartAndLoseAMemberAsync(session, etcd);
            await LookAsGuestAndAsUserAsync(session, etcd);
        });
    }

    /// <summary>The proxy talks to one member, so at least one of the two moves begins at another.</summary>
    private static async Task MoveTheLeadershipAsync(ConsoleSession session, ProcessCluster etcd)
    {
        foreach (var successor in await etcd.FollowersAsync())
        {
            await session.ClickButtonAsync($"Make leader: {successor.Name}");
            await session.ConfirmAsync("Make leader");
            await session.ExpectDialogClosedAsync();
            Assert.Equal(successor, await etcd.LeaderAsync());
            await Expect(session.Page.Locator("header .state")).ToHaveTextAsync($"leader {successor.Name}");
        }
    }

    private static async Task ClearNoSpaceAsync(ConsoleSession session, ProcessCluster etcd)
    {
        var put = $$"""{"key":"aw==","value":"{{Convert.ToBase64String(new byte[400_000])}}"}""";
        await Poll.UntilAsync(
            "the quota is used up",
            async () => await etcd.Members[0].Running.PostV3Async("kv/put", put) is { Status: 429 } refusal ? refusal : null,
            etcd.LogTails, Deadline);
        var revision = (await etcd.Members[0].CallAsync("kv/deleterange", """{"key":"aw=="}"""))["header"]!["revision"];
        await session.ClickLinkAsync("Storage");
        await session.ClickButtonAsync("Compact");
        await session.FillAsync("Revision", $"{revision}");
        await session.ConfirmAsync("Compact");
        await session.ExpectDialogClosedAsync();
        await Task.WhenAll(etcd.Members.Select(static member => member.WaitForLogAsync("finished scheduled compaction")));
        await session.Page.ReloadAsync(); // Through a proxy, the page reads the alarms only every 15 s.

        await session.Main.GetByRole(AriaRole.Button, new() { Name = "Disarm" }).First.ClickAsync();
        await session.ExpectTextAsync("defragmented first, one at a time");
        await session.ConfirmAsync("Disarm");
        await session.ExpectDialogClosedAsync();

        await Expect(session.Main.Locator("[data-key=Alarms] dd")).ToHaveTextAsync("none");
        foreach (var member in etcd.Members)
        {
            await member.CallAsync("kv/put", put);
            await member.WaitForLogAsync("finished defragment");
        }
    }

    private async Task AddStartAndLoseAMemberAsync(ConsoleSession session, ProcessCluster etcd)
    {
        await session.ClickLinkAsync("Members");
        await session.ClickButtonAsync("Add a member");
        await session.FillAsync("Peer URLs", $"https://127.0.0.1:{FreePorts.Take()}");
        await session.ConfirmAsync("Add");
        var command = (await session.Dialog.Locator("pre").TextContentAsync())!;
        await session.ConfirmAsync("Close");
        await session.ExpectTextAsync("3 of 4 voting members are reachable");

        foreach (var (word, value) in ((string, string)[])
        [
            ("NAME", "n4"), ("ADDRESS:2379", $"127.0.0.1:{FreePorts.Take()}"), ("PEER_CERT", _tls.Good.CertFile),
            ("PEER_KEY", _tls.Good.KeyFile), ("PEER_CA", _tls.Authority.File), ("SERVER_CERT", _tls.Good.CertFile),
            ("SERVER_KEY", _tls.Good.KeyFile), ("CLIENT_CA", _tls.Authority.File), ("\\\n", ""),
        ])
        {
            command = command.Replace(word, value, StringComparison.Ordinal);
        }

        string[] flags = [.. command.Split(' ', StringSplitOptions.RemoveEmptyEntries).Skip(1), "--data-dir", _tls.Child("n4")];
        using (ChildProcess.Start(ServerProgram.Etcd35.Path, flags, new Dictionary<string, string>()))
        {
            await session.ExpectTextAsync("4 of 4 voting members are reachable");
            await Expect(RowOf(session, "n4").Locator("[data-name=Version]")).ToContainTextAsync("3.5.");
        }

        await Expect(RowOf(session, "n4")).ToContainTextAsync("unreachable");
        await DisarmWithoutN4Async(session, etcd);
        await session.ClickButtonAsync("Remove n4");
        await session.DestroyAsync("n4", "Remove");
        await session.ExpectTextAsync("3 of 3 voting members are reachable");
        await Expect(session.Page.Locator("main:focus-within")).ToHaveCountAsync(1);
    }

    private static async Task DisarmWithoutN4Async(ConsoleSession session, ProcessCluster etcd)
    {
        await etcd.Members[0].CallAsync("maintenance/alarm", """{"action":"ACTIVATE","memberID":"1","alarm":"NOSPACE"}""");
        await session.Page.ReloadAsync();
        await Expect(RowOf(session, "n4")).ToContainTextAsync("unreachable");
        await session.ClickLinkAsync("Storage");
        await session.Main.GetByRole(AriaRole.Button, new() { Name = "Disarm" }).First.ClickAsync();
        await session.ExpectTextAsync("n4 is unreachable, so it is left out");
        await session.ConfirmAsync("Disarm");
        await session.ExpectDialogClosedAsync();
        await session.ClickLinkAsync("Members");
    }

    private static async Task LookAsGuestAndAsUserAsync(ConsoleSession session, ProcessCluster etcd)
    {
        await etcd.Members[0].EnableAuthAsync();
        var isStrict = await ServerProgram.IsEtcd35StrictAsync(); // An older one lets everybody list the members and move the leadership.
        Assert.Equal(isStrict ? 401 : 200, await session.Page.EvaluateAsync<int>("async () => (await fetch('/netcd/probes')).status"));
        if (isStrict)
        {
            await Expect(session.Main).ToContainTextAsync("v3 authentication is on: log in.");
            await Expect(session.Main.GetByRole(AriaRole.Table)).ToBeHiddenAsync();
        }

        await session.Page.ReloadAsync();
        await session.LogInAsync("app", "app");
        var leader = await etcd.LeaderAsync();
        await session.ExpectTextAsync("3 of 3 voting members are reachable");
        await Expect(session.Page.Locator("header .state")).ToHaveTextAsync($"leader {leader.Name}");
        if (isStrict)
        {
            await session.Main.GetByRole(AriaRole.Button, new() { Name = "Make leader" }).First.ClickAsync();
            await session.ConfirmAsync("Make leader");
            await Expect(session.Dialog).ToContainTextAsync("Permission denied for app.");
            await session.ConfirmAsync("Cancel");
        }

        await HangTheFollowersAsync(session);
        await session.Page.RouteAsync("**/netcd/probes", static route => route.FulfillAsync(new() { Body = "[]" }));
        await session.ExpectTextAsync("The state of the cluster is unknown");
        await Expect(session.Page.Locator(".bad, .banner:has-text('leader'), .banner:has-text('quorum')")).ToHaveCountAsync(0);
    }

    /// <summary>They respond to no probe, while the leader still has its connections to them.</summary>
    private static async Task HangTheFollowersAsync(ConsoleSession session)
    {
        var onlyLeader = await Poll.UntilAsync(
            "the leader responds to a probe",
            async () => await session.Page.EvaluateAsync<string>(
                """
                async () => JSON.stringify([...(await (await import('./api/cluster.js')).readProbes()).values()].filter(it => it.isLeader))
                """) is not "[]" and var reports ? reports : null,
            static () => "", Deadline);
        await session.Page.RouteAsync("**/netcd/probes", route => route.FulfillAsync(new() { Body = onlyLeader }));

        await session.ExpectTextAsync("1 of 3 voting members");
        await Expect(session.Main).Not.ToContainTextAsync("unreachable");
    }

    private static ILocator RowOf(ConsoleSession session, string name) => session.Page.GetByRole(AriaRole.Row, new() { Name = name });

    private string[] CertificateFlags(string prefix, IssuedCertificate own) =>
        [$"{prefix}cert-file={own.CertFile}", $"{prefix}key-file={own.KeyFile}", $"{prefix}trusted-ca-file={_tls.Authority.File}"];
}
