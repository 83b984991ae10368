using System.Globalization;
using System.Text.Json.Nodes;
using Netcd.Disk.Files;
using Netcd.EndToEnd.Tests.Chaos.Load.V3;
using Netcd.EndToEnd.Tests.Clients;
using Netcd.EndToEnd.Tests.Cluster.Mixed;
using Netcd.EndToEnd.Tests.Cluster.Recording;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.HandOver;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Cluster.Releases;

/// <summary>A cluster with TLS and users, under writes, watches, leases and compactions. It verifies each change of a member.</summary>
internal sealed class BusyCluster : IAsyncDisposable
{
    private const int WritesPerStep = 20;

    /// <summary>Generous, because other tests may load the machine.</summary>
    private static readonly TimeSpan StartDeadline = TimeSpan.FromMinutes(2);

    private readonly CertificateFolder _tls;
    private readonly V3Writer _writer;
    private readonly GaplessWatch[] _watches;
    private int _lease;

    private BusyCluster(CertificateFolder tls, ProcessCluster cluster)
    {
        (_tls, Processes) = (tls, cluster);
        _writer = new V3Writer(cluster, "app");
        _watches = [.. cluster.Members.Select((_, number) => new GaplessWatch(cluster, number))];
    }

    public ProcessCluster Processes { get; }

    public IReadOnlyList<ProcessMember> Members => Processes.Members;

    /// <summary>The cluster's minor version.</summary>
    public int Minor { get; private set; }

    /// <summary>Whether v2 was written, so that only what an etcd's next start reads must be free of it.</summary>
    public bool HasUsedV2 { get; set; }

    /// <summary>Bootstraps a cluster, which must reach the minor version.</summary>
    public static async Task<BusyCluster> StartAsync(IReadOnlyList<ServerProgram> programs, int minor, int? snapshotCount)
    {
        var tls = new CertificateFolder();
        var (own, ca) = (tls.Good, tls.Authority);
        var cluster = await ProcessCluster.StartAsync(new ProcessClusterOptions
        {
            Programs = programs,
            SnapshotCount = snapshotCount,
            UsesV2 = false,
            HasUsers = true,
            HasPeerTls = true,
            ClientTls = ca.ClientOptions(client: null),
            ExtraFlags =
            [
                "--bcrypt-cost=4", "--strict-reconfig-check=false", "--cert-file", own.CertFile, "--key-file", own.KeyFile,
                "--peer-cert-file", own.CertFile, "--peer-key-file", own.KeyFile, "--peer-trusted-ca-file", ca.File,
                "--peer-client-cert-auth",
            ],
        });
        var busy = new BusyCluster(tls, cluster);
        try
        {
            await busy.WaitForVersionAsync(minor);
            await busy.VerifyStepAsync();
            return busy;
        }
        catch
        {
            await busy.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs a tool that has etcdctl's flags against some members, as root.</summary>
    public Task<string> RunAsync(string tool, IEnumerable<ProcessMember> members, params string[] arguments) => TestReleases.RunAsync(
        tool,
        [
            "--endpoints", string.Join(',', members.Select(static member => member.Options.ClientUrl)), "--cacert", _tls.Authority.File,
            "--user", "root:root", "--dial-timeout=30s", "--command-timeout=30s", .. arguments,
        ]);

    public async Task<string> AskAsPeerAsync(ProcessMember member, string target)
    {
        using var connection = await RawConnection.OpenAsync(
            member.Options.Address, member.Options.PeerPort, _tls.Authority.ClientOptions(_tls.Good));
        return (await connection.ExchangeAsync(RawRequest.Get(target))).Body;
    }

    /// <summary>Waits until every member has the cluster version, and the same storage version if it names one.</summary>
    public async Task WaitForVersionAsync(int minor)
    {
        var wanted = $"3.{Minor = minor}.0";
        foreach (var member in Members)
        {
            JsonNode? reported = null;
            await Poll.UntilAsync(
                $"{member.Name} is at {wanted}",
                async () => $"{(reported = await member.TryReadAsync("/version"))?["etcdcluster"]}" == wanted
                    && (minor < 5 || $"{reported?["storage"] ?? wanted}" == wanted) ? reported : null,
                () => $"{reported?.ToJsonString()}\n{Processes.LogTails()}");
        }
    }

    public Task MoveLeaderAsync(ProcessMember wanted) =>
        Processes.MoveLeaderAsync(wanted, static async leader => (await leader.AsAsync("root")).Token ?? "");

    /// <summary>Starts a program on a member's directory.</summary>
    public async Task ReplaceInPlaceAsync(ProcessMember member, ServerProgram program, bool isKilled)
    {
        await (isKilled ? member.KillAsync() : member.StopAsync());
        VerifyFiles(member);
        member.LaunchAs(program);
        await Processes.WaitUntilHealthyAsync(StartDeadline);
        await VerifyStepAsync();
    }

    /// <summary>Adds an empty learner, promotes it, and removes the old member.</summary>
    public async Task<ProcessMember> ReplaceByEmptyAsync(ProcessMember old, ServerProgram program)
    {
        var (root, others) = (await old.AsAsync("root"), Members);
        var member = Processes.CreateMember(program);
        var added = await root.CallAsync("cluster/member/add", $$"""{"peerURLs":["{{member.Options.PeerUrl}}"],"isLearner":true}""");
        member.Id = V3Json.Number(added["member"]?["ID"]).ToString("x", CultureInfo.InvariantCulture);
        await Task.WhenAll(others.Select(static other => other.AsAsync("root"))); // The new member asks any of them for the list.
        Processes.Join(member);
        await Poll.UntilAsync(
            $"{member.Name} has caught up and is promoted",
            async () => await root.SendAsync("cluster/member/promote", $$"""{"ID":"{{member.V3Id()}}"}""") is { Status: 200 } done
                ? done
                : null,
            Processes.LogTails,
            StartDeadline);
        await Processes.WaitUntilHealthyAsync(StartDeadline);

        await MoveLeaderAsync(member);
        await (await member.AsAsync("root")).CallAsync("cluster/member/remove", $$"""{"ID":"{{old.V3Id()}}"}""");
        Processes.Forget(old);
        await old.WaitForExitAsync();
        VerifyFiles(old);
        await VerifyStepAsync();
        return member;
    }

    /// <summary>Checks that a lease which is not renewed expires under the present leader.</summary>
    public async Task VerifyExpiryAsync()
    {
        var app = await Members[0].AsAsync("app");
        var lease = (long)V3Json.Number((await app.CallAsync("lease/grant", """{"TTL":3}"""))["ID"]);
        await app.PutAsync("app/short-lived", "v", lease);
        await Poll.UntilAsync(
            "a lease expires", async () => await app.GetAsync("app/short-lived") is null ? "yes" : null, Processes.LogTails);
    }

    /// <summary>Checks that no write is lost, that the watches have seen exactly what is stored, and every member's files.</summary>
    public async Task FinishAsync()
    {
        var root = await Members[0].AsAsync("root");
        await _writer.AssertNothingLostAsync(root);
        var revision = await root.PutAsync("app/mark", "last");
        var stored = (await root.CallAsync("kv/range", $"{{{V3GatewayClient.AllKeys}}}"))["kvs"]!.AsArray() // It has the mark.
            .ToDictionary(static key => V3Json.Text(key?["key"]), static key => V3Json.Number(key?["mod_revision"]));
        foreach (var watch in _watches)
        {
            await watch.WaitForAsync(revision);
            Assert.Equal(stored, await watch.FinishAsync());
        }

        await Task.WhenAll(Members.Select(static member => member.KillAsync()));
        Assert.All(Members, VerifyFiles);
    }

    public async ValueTask DisposeAsync()
    {
        await _writer.DisposeAsync();
        foreach (var watch in _watches)
        {
            await watch.DisposeAsync();
        }

        await Processes.DisposeAsync();
        _tls.Dispose();
    }

    private void VerifyFiles(ProcessMember stopped)
    {
        if (Minor >= 6)
        {
            new HandOverChecker(Minor) { IgnoresHistory = HasUsedV2 }.Verify(new PhysicalFileSystem(), stopped.Options.DataDir);
        }
    }

    /// <summary>Checks the previous step's lease, the permissions, the version and the hashes. Then it compacts.</summary>
    private async Task VerifyStepAsync()
    {
        await _writer.WaitForWritesAsync(WritesPerStep);
        foreach (var member in Members.Where(_ => _lease > 0))
        {
            var app = await member.AsAsync("app");
            Assert.Equal("3600", $"{(await app.CallAsync("lease/keepalive", $$"""{"ID":{{_lease}}}"""))["result"]?["TTL"]}");
            Assert.Equal("v", await app.GetAsync($"app/leased-{_lease}"));
            Assert.Equal(403, (await app.SendAsync("kv/put", V3Json.Key("secret").ToJsonString())).Status);
        }

        var root = await Members[^1].AsAsync("root");
        if (_lease > 0)
        {
            await root.CallAsync("lease/revoke", $$"""{"ID":{{_lease}}}""");
            Assert.Null(await root.GetAsync($"app/leased-{_lease}"));
        }

        await root.CallAsync("lease/grant", $$"""{"ID":{{++_lease}},"TTL":3600}""");
        var revision = await root.PutAsync($"app/leased-{_lease}", "v", _lease);
        Assert.Single((await Task.WhenAll(Members.Select(member => HashAsync(member, revision)))).Distinct());
        await Task.WhenAll(_watches.Select(watch => watch.WaitForAsync(revision)));
        await root.CallAsync("kv/compaction", $$"""{"revision":{{revision}},"physical":true}""");
    }

    /// <summary>Logs in at the member itself: etcd 3.5 refuses the token of a login that it has not applied yet.</summary>
    private async Task<string> HashAsync(ProcessMember member, ulong revision)
    {
        var output = await RunAsync(TestReleases.Etcd.Tool("etcdctl"), [member], "endpoint", "hashkv", $"--rev={revision}", "-w", "json");
        var hash = JsonNode.Parse(output)?[0]?["HashKV"];
        Assert.NotNull(hash?["hash"]);
        return $"{hash["hash"]} from {hash["compact_revision"]}";
    }
}
