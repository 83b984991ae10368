using System.Globalization;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Netcd.EndToEnd.Tests.Cluster;
using Netcd.EndToEnd.Tests.Cluster.Mixed;
using Netcd.EndToEnd.Tests.Faults;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Disks;
using Netcd.TestKit.Network;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Backup;

/// <summary>Whatever happens to the backup agent or to its member, each revision restores as etcd had it.</summary>
[Trait("Tier", "Release")]
[Collection(ClusterCollection.Name)]
public sealed class AgentProofTests(ITestOutputHelper output)
{
    private const int TokenSeconds = 5;

    [Theory]
    [InlineData("3.4")]
    [InlineData("3.5")]
    public async Task The_backup_of_three_members_with_mutual_TLS_and_users_has_no_gap_after_any_fault(string version)
    {
        await using var cluster = await ProcessCluster.StartAsync(AgentSite.Etcds(SecuredCluster.Etcd(version), members: 3) with
        {
            CertificatesBy = TestServers.Netcdctl,
            HasUsers = true,
            HasCuttableLinks = true,
            ExtraFlags = ["--pre-vote=true", "--bcrypt-cost=4", $"--auth-token-ttl={TokenSeconds}"],
            Configure = static member => member with { HeartbeatMs = 250, ElectionMs = 2500 }, // Other checks load the machine.
        });
        using var disk = new MountedDisk(megabytes: 400);
        using var bucket = new S3Mock();
        using var site = new AgentSite(cluster)
        {
            Backup = $"s3://{S3Mock.Bucket}/etcd",
            DataDir = disk.Child("agent"),
            Variables = bucket.Variables,
        };
        using var first = new FreezingRelay(cluster.Members[0].Options.ClientPort);
        using var second = new TcpRelay(cluster.Members[1].Options.ClientPort);
        using var third = new TcpRelay(cluster.Members[2].Options.ClientPort);
        var endpoints = $"{first.Url},{second.Url},{third.Url}".Replace("http:", "https:", StringComparison.Ordinal);
        var (certificates, member) = (cluster.Certificates!, cluster.Members[0]);
        var (certFile, keyFile) = certificates.FilesOf("agent");

        // The agent logs in as root. Granting that role to a new user has made members of etcd 3.5.30 diverge, also without an agent.
        var marks = new List<(long Revision, string Keys)>();

        await StepAsync("kill the agent", site.Kill, () => Restart());
        await StepAsync("lose its folder", site.Kill, () =>
        {
            Directory.Delete(site.DataDir, recursive: true);
            Restart();
        });
        await StepAsync("freeze it until its token has expired", () => site.Agent.Signal(ChildProcess.Stop), () =>
        {
            Thread.Sleep(TimeSpan.FromSeconds(TokenSeconds + 3));
            site.Agent.Signal(PosixSignal.SIGCONT);
        });
        await StepAsync("kill its member", () => member.KillAsync().GetAwaiter().GetResult(), member.Launch, isMember: true);
        await StepAsync("freeze its member", member.Pause, member.Resume, isMember: true);
        await StepAsync("cut its member off", () => cluster.Network!.Isolate(member), cluster.Network!.Heal, isMember: true);
        await StepAsync("cut it off from one member", first.FreezeOpenConnections, () => { }, isMember: true);
        await StepAsync("cut it off from all", CutAll, Reconnect, unhealthy: "last confirmed");
        await StepAsync("fill its disk", () => disk.Fill(), disk.Free, unhealthy: "--data-dir");
        await StepAsync(
            "stop the bucket", () => bucket.Refuse = static (_, _) => (503, "SlowDown"), () => bucket.Refuse = null,
            unhealthy: "last confirmed");
        await RenewAsync();

        await site.EtcdctlAsync("user", "add", "late:secret");
        Restart("--snapshot-interval=1s");
        var pauseMs = await File.ReadAllTextAsync($"{site.DataDir}/agent-attempt-pause");
        output.WriteLine($"After the snapshots that the faults have interrupted, the agent pauses for {pauseMs} ms.");
        await site.UntilAsync(
            "a snapshot is compared", () => Task.FromResult(site.Agent.Errors.Contains("has the same keys", StringComparison.Ordinal)));
        await WorkAsync("last");
        await site.CatchUpAsync();
        await site.EtcdctlAsync("compaction", $"{marks[^1].Revision}");
        foreach (var mark in marks)
        {
            await site.AssertRestoresAsync(mark);
        }

        Assert.Contains("late", await site.AssertRestoresAsync(await site.MarkAsync(), "user", "list"), StringComparison.Ordinal);
        Assert.Matches(@"^history \w+ .* restore as recorded\n$", await site.NetcdctlAsync("archive", "verify"));
        Assert.Contains("DELETE /last/old/2", await site.NetcdctlAsync("archive", "changes", "/last/"), StringComparison.Ordinal);
        await site.NetcdctlAsync("undo", "/last/", $"--revision={marks[^1].Revision}");
        Assert.Equal("", await site.EtcdctlAsync("get", "/last/old/", "--prefix"));
        Assert.DoesNotMatch("root:root|Exception|differs|lacks the moments", site.Log);
        foreach (var etcd in cluster.Members)
        {
            Assert.DoesNotMatch(@"etcd_mvcc_hash(_rev)?_duration_seconds_count [1-9]", (await etcd.GetAsync("/metrics")).Body);
        }

        output.WriteLine(site.Log);

        void Restart(params string[] flags) =>
            site.Start([$"--endpoints={endpoints}", $"--cert={certFile}", $"--key={keyFile}", "--user=root:root", .. flags]);

        // Each step begins with a new process, which is at the first member.
        async Task StepAsync(string name, Action cause, Action repair, bool isMember = false, string? unhealthy = null)
        {
            output.WriteLine($"{DateTime.UtcNow:HH:mm:ss} {name}");
            await cluster.WaitUntilHealthyAsync(Retry.Deadline);
            Restart();
            await site.CatchUpAsync();
            cause();
            await WorkAsync($"{marks.Count}");
            marks.Add(await site.MarkAsync());
            await (isMember ? site.CatchUpAsync() : unhealthy is null ? Task.CompletedTask : site.WaitUntilUnhealthyAsync(unhealthy));
            Assert.True(!isMember || site.Agent.Errors.Contains("leaving a member", StringComparison.Ordinal), site.Log);
            repair();
            await site.CatchUpAsync();
        }

        async Task WorkAsync(string name)
        {
            await site.UntilAsync("etcd takes a write", () => TryAsync("put", "/counter", name));
            var kept = (await site.EtcdctlAsync("lease", "grant", "3000")).Split(' ')[1];
            var gone = (await site.EtcdctlAsync("lease", "grant", "3000")).Split(' ')[1];
            string[][] commands =
            [
                ["put", $"/{name}/old/1", "v"], ["put", $"/{name}/old/2", "v"], ["put", $"/{name}/old/3", "v"],
                ["put", $"/{name}/kept", "v", $"--lease={kept}"], ["put", $"/{name}/a", "v", $"--lease={gone}"],
                ["put", $"/{name}/z", "v", $"--lease={gone}"], ["lease", "revoke", gone], ["del", $"/{name}/old/2", $"/{name}/old/9"],
            ];
            foreach (var command in commands)
            {
                await site.EtcdctlAsync(command);
            }
        }

        async Task<bool> TryAsync(params string[] command) => await Record.ExceptionAsync(() => site.EtcdctlAsync(command)) is null;

        void CutAll()
        {
            first.Freeze();
            Task.WaitAll(second.CutAsync(), third.CutAsync());
        }

        void Reconnect()
        {
            first.FreezeOpenConnections();
            second.Restore();
            third.Restore();
        }

        // The agent starts with a certificate that soon expires, and must then connect again.
        async Task RenewAsync()
        {
            var end = ShortenCertificate(certFile, certificates.ClientAuthorityFile, TimeSpan.FromSeconds(30));
            Restart();
            await site.CatchUpAsync();
            certificates.Run("renew");
            await site.UntilAsync("the old certificate has expired", () => Task.FromResult(DateTimeOffset.UtcNow > end.AddSeconds(1)));
            first.FreezeOpenConnections();
            await WorkAsync("renewed");
            marks.Add(await site.MarkAsync());
            await site.CatchUpAsync();
        }
    }

    /// <summary>The restored member has the same IDs, and soon a higher revision.</summary>
    [Theory]
    [InlineData("3.4")]
    [InlineData("3.5")]
    public async Task A_compaction_leaves_a_gap_and_a_restore_begins_a_timeline(string version)
    {
        await using var cluster = await ProcessCluster.StartAsync(AgentSite.Etcds(SecuredCluster.Etcd(version), members: 1));
        using var site = new AgentSite(cluster);
        var member = cluster.Members[0];
        await site.EtcdctlAsync("put", "key", "first");
        await site.EtcdctlAsync("snapshot", "save", $"{cluster.Folder}/saved.db");
        site.Start();
        await site.CatchUpAsync();
        site.Kill();
        await PutAsync("missed", count: 3);
        await site.EtcdctlAsync("compaction", "5");
        site.Start();
        await site.CatchUpAsync();
        Assert.Equal(1, await site.ReadMetricAsync("netcd_backup_gaps_total"));
        Assert.Single(await ListTimelinesAsync());

        site.Agent.Signal(ChildProcess.Stop);
        await member.KillAsync();
        member.Wipe();
        ChildProcess.Succeed(
            TestServers.Netcdctl, "snapshot", "restore", $"{cluster.Folder}/saved.db", $"--data-dir={member.Options.DataDir}",
            $"--name={member.Name}", $"--initial-cluster={member.Name}={member.Options.PeerUrl}",
            $"--initial-advertise-peer-urls={member.Options.PeerUrl}");
        member.Launch();
        await PutAsync("restored", count: 5);
        site.Agent.Signal(PosixSignal.SIGCONT);
        await site.CatchUpAsync();

        Assert.Equal(2, (await ListTimelinesAsync()).Length);
        Assert.Contains("etcd was restored or replaced", site.Log, StringComparison.Ordinal);
        Assert.Equal(1, await site.ReadMetricAsync("netcd_backup_histories_left_behind"));
        await site.NetcdctlAsync("archive", "verify");

        async Task PutAsync(string value, int count)
        {
            for (var i = 0; i < count; i++)
            {
                await site.EtcdctlAsync("put", "key", value);
            }
        }

        async Task<string[]> ListTimelinesAsync() =>
        [
            .. Regex.Matches(await site.NetcdctlAsync("archive", "list"), @"history \w+").Select(static found => found.Value).Distinct(),
        ];
    }

    /// <param name="keyBytes">With the longer keys, the events exceed the agent's limit for a message.</param>
    [Theory]
    [InlineData(12)]
    [InlineData(70)]
    public async Task A_deletion_of_a_million_keys_is_one_revision(int keyBytes)
    {
        const int Keys = 1_000_000;
        const int KeysPerTransaction = 10_000;
        await using var cluster = await ProcessCluster.StartAsync(AgentSite.Etcds(ServerProgram.Etcd35, members: 1) with
        {
            ExtraFlags = [$"--max-txn-ops={KeysPerTransaction}"],
            Configure = static member => member with { HeartbeatMs = 250, ElectionMs = 2500 },
        });
        using var site = new AgentSite(cluster);
        await site.EtcdctlAsync("put", "kept", "value");
        site.Start();
        await site.CatchUpAsync();
        foreach (var numbers in Enumerable.Range(0, Keys).Chunk(KeysPerTransaction))
        {
            var puts = numbers.Select(number => V3Gateway.Base64($"/{number.ToString($"D{keyBytes - 1}", CultureInfo.InvariantCulture)}"))
                .Select(static key => $$$"""{"request_put":{"key":"{{{key}}}"}}""");
            await cluster.Members[0].CallAsync("kv/txn", $$"""{"success":[{{string.Join(',', puts)}}]}""");
        }

        await site.CatchUpAsync();
        await site.UntilAsync("etcd deletes the keys", async () =>
            await Record.ExceptionAsync(() => site.EtcdctlAsync("del", "/", "--prefix")) is null);
        var deleted = await site.MarkAsync();
        await site.CatchUpAsync();
        output.WriteLine($"{site.Log}\n{File.ReadLines($"/proc/{site.Agent.Id}/status").Single(static line => line.Contains("VmHWM"))}");

        await site.AssertRestoresAsync(deleted);
        Assert.Matches(@"^history \w+ .* restore as recorded\n$", await site.NetcdctlAsync("archive", "verify"));
        var before = $"{cluster.Folder}/before.db";
        await site.NetcdctlAsync("restore", $"--revision={deleted.Revision - 1}", $"--output-file={before}");
        Assert.Contains(
            $"\"totalKey\":{Keys / 1000}",
            ChildProcess.Succeed(ServerProgram.Etcd35Tool("etcdutl"), "snapshot", "status", before, "--write-out=json"),
            StringComparison.Ordinal);
    }

    /// <summary>Signs a certificate again with a short life, and returns its end.</summary>
    private static DateTimeOffset ShortenCertificate(string certFile, string caFile, TimeSpan life)
    {
        using var authority = X509Certificate2.CreateFromPemFile(caFile, caFile.Replace(".pem", "-key.pem", StringComparison.Ordinal));
        using var old = X509CertificateLoader.LoadCertificateFromFile(certFile);
        var request = new CertificateRequest(old.SubjectName, old.PublicKey, HashAlgorithmName.SHA256);
        old.Extensions.ToList().ForEach(request.CertificateExtensions.Add);
        var end = DateTimeOffset.UtcNow + life;
        using var key = authority.GetECDsaPrivateKey()!;
        var signer = X509SignatureGenerator.CreateForECDsa(key);
        using var shortened = request.Create(authority.SubjectName, signer, old.NotBefore, end, [1, 2, 3]);
        File.WriteAllText(certFile, shortened.ExportCertificatePem());
        return end;
    }
}
