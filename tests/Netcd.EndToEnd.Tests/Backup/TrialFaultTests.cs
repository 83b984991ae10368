using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Netcd.EndToEnd.Tests.Cluster;
using Netcd.EndToEnd.Tests.Cluster.Mixed;
using Netcd.EndToEnd.Tests.Trial;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Disks;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Backup;

/// <summary>Whatever happens to the learner of a trial, three etcd members with mutual TLS and users serve every request.</summary>
[Trait("Tier", "Release")]
[Collection(ClusterCollection.Name)]
public sealed class TrialFaultTests(ITestOutputHelper output) : IDisposable
{
    /// <summary>etcd keeps 5,000 entries for a member that is behind. After more, it sends a snapshot.</summary>
    private const int WritesBeyondLog = 5400;

    private const int FewWrites = 300;
    private const int Writers = 6;

    private readonly MountedDisk _disk = new(megabytes: 600);
    private readonly MountedDisk _bucket = new(megabytes: 200);
    private ProcessCluster _cluster = null!; // Both are set first.
    private TrialSite _site = null!;
    private long _revision;
    private int _keyCount;

    [Theory]
    [InlineData("3.4")]
    [InlineData("3.5")]
    public async Task The_learner_of_a_trial_cannot_harm_the_etcd_members(string version)
    {
        await using var cluster = _cluster = await ProcessCluster.StartAsync(TrialSite.Etcds(SecuredCluster.Etcd(version), 3) with
        {
            CertificatesBy = TestServers.Netcdctl,
            HasUsers = true,
            SnapshotCount = 100,
            ExtraFlags = ["--bcrypt-cost=4"],
            Configure = static member => member with { HeartbeatMs = 250, ElectionMs = 5000 }, // Other checks load the machine.
        });
        using var site = _site = new TrialSite(cluster) { DataDir = _disk.Child("data"), Backup = _bucket.Child("backup") };
        var members = await site.SucceedAsync("member", "list");
        TrialSite.Succeeded(await site.BeginAsync(site.CertificateFlags));
        site.StartLearner();
        await AssertUnharmedAsync();

        Func<Task>[] steps =
        [
            FreezeAsync, KillForLongAsync, FillDiskAsync, LoseBucketAsync, DamageFilesAsync, MoveLeaderAsync,
            DefragmentAsync, RestartWithEtcd35Async, RunOutOfMemoryAsync,
        ];
        foreach (var step in steps)
        {
            output.WriteLine($"{DateTime.UtcNow:T} {step.Method.Name}");
            var term = await site.ReadTermAsync();
            await step();
            await AssertUnharmedAsync();
            Assert.True(step == MoveLeaderAsync || step == RestartWithEtcd35Async || term == await site.ReadTermAsync(), "An election.");
        }

        Assert.Contains("contains all writes", await site.SucceedAsync("trial", "end"), StringComparison.Ordinal);
        Assert.Equal(members, await site.SucceedAsync("member", "list"));
        Assert.Matches($@"\(revision {_revision},", await site.SucceedAsync("archive", "verify", $"--backup-url={site.Backup}"));
    }

    public void Dispose()
    {
        _disk.Dispose();
        _bucket.Dispose();
    }

    private async Task FreezeAsync()
    {
        _site.Learner.Signal(ChildProcess.Stop);
        await WriteAsync(FewWrites, valueBytes: 30_000); // More than its sockets hold.
        _site.Learner.Signal(PosixSignal.SIGCONT);
    }

    private async Task KillForLongAsync()
    {
        await _site.KillLearnerAsync();
        await WriteAsync(WritesBeyondLog);
        _site.StartLearner();
        await _site.WaitForReportAsync(static report => $"{report["findings"]}".Contains("has found a gap", StringComparison.Ordinal));
    }

    private async Task FillDiskAsync()
    {
        await WriteUntilAsync("the disk is full", () =>
        {
            _disk.Fill();
            return HasLogged("no space left");
        });
        await WriteAsync(FewWrites);
        _disk.Free();
    }

    private async Task LoseBucketAsync()
    {
        var logStart = _site.Learner.Errors.Length;
        Directory.Move(_site.Backup, _bucket.Child("lost"));
        await File.WriteAllTextAsync(_site.Backup, "no directory");
        await WriteUntilAsync("the backup fails", () => HasLogged("falls behind", logStart));
        File.Delete(_site.Backup);
    }

    private async Task DamageFilesAsync()
    {
        await _site.KillLearnerAsync();
        await using (var database = File.OpenWrite($"{_site.DataDir}/member/snap/db"))
        {
            await database.WriteAsync(new byte[database.Length / 2]);
        }

        _site.StartLearner();
        await WriteUntilAsync("the learner has exited", () => _site.Learner.HasExited);
        await _site.BeginAgainAsync();
    }

    private async Task MoveLeaderAsync()
    {
        var follower = (await _cluster.FollowersAsync())[0];
        await _cluster.MoveLeaderAsync(follower, static member => member.Running.LogInAsync("root:root"));
    }

    private Task<string> DefragmentAsync() => _site.SucceedAsync("defrag");

    private async Task RestartWithEtcd35Async()
    {
        foreach (var member in _cluster.Members)
        {
            await member.StopAsync();
            member.LaunchAs(ServerProgram.Etcd35 with { Arguments = [] });
            await _cluster.WaitUntilHealthyAsync();
        }

        foreach (var member in _cluster.Members)
        {
            await Poll.UntilAsync(
                "the cluster version is 3.5",
                async () => $"{(await member.TryReadAsync("/version"))?["etcdcluster"]}" == "3.5.0" ? member : null,
                _cluster.LogTails);
        }
    }

    private async Task RunOutOfMemoryAsync()
    {
        await _site.KillLearnerAsync();
        _site.StartLearner(heapMiB: 48);
        await WriteUntilAsync("memory is short", () => _site.Learner.HasExited || HasLogged("memory is short"), keysPerWrite: 100);
        await WriteAsync(FewWrites);
        Assert.Equal("", await _site.SucceedAsync("alarm", "list"));
        await _site.KillLearnerAsync();
        _site.StartLearner();
    }

    /// <summary>The learner has no vote and has caught up, there is no alarm, and no comparison has ever found a difference.</summary>
    private async Task AssertUnharmedAsync()
    {
        await WriteAsync(Writers);
        var (report, _) = await _site.WaitForReportAsync(report => $"{report["verdict"]}" == "stop" || ($"{report["verdict"]}" == "ok"
            && report["members"]!.AsArray().All(member => (long?)member!["lastCompared"]?["revision"] == _revision)
            && report["learner"]!["backupAgeSeconds"] is not null && (long?)report["learner"]!["backupLagSeconds"] == 0));
        Assert.True($"{report["verdict"]}" == "ok", $"{report}\n{_site.Learner.Errors}");
        Assert.Matches("netcd-trial.*, true\n", await _site.SucceedAsync("member", "list"));
        Assert.Equal("", await _site.SucceedAsync("alarm", "list"));
    }

    private bool HasLogged(string text, int logStart = 0) =>
        _site.Learner.Errors[logStart..].Contains(text, StringComparison.OrdinalIgnoreCase);

    private Task<string> WriteUntilAsync(string what, Func<bool> condition, int keysPerWrite = 1) => Poll.UntilAsync(
        what,
        async () =>
        {
            await WriteAsync(10 * Writers, valueBytes: 2000 / keysPerWrite, keysPerWrite);
            return condition() ? what : null;
        },
        () => _site.Learner.Errors,
        10 * Poll.Deadline);

    /// <summary>Writes new keys through all etcd members at once. No request may fail.</summary>
    private async Task WriteAsync(int count, int valueBytes = 100, int keysPerWrite = 1)
    {
        var value = Convert.ToBase64String(new byte[valueBytes]);
        var revisions = await Task.WhenAll(Enumerable.Range(0, Writers).Select(async writer =>
        {
            var app = await _cluster.Members[writer % _cluster.Members.Count].AsAsync("app");
            using var connection = await app.ConnectAsync();
            var revision = 0L;
            for (var done = 0; done < count / Writers; done++)
            {
                var puts = Enumerable.Range(0, keysPerWrite).Select(_ => V3Gateway.Base64($"app/{Interlocked.Increment(ref _keyCount)}"))
                    .Select(key => $$$"""{"request_put":{"key":"{{{key}}}","value":"{{{value}}}"}}""");
                var response = await connection.ExchangeAsync(app.Request("kv/txn", $$"""{"success":[{{string.Join(',', puts)}}]}"""));
                Assert.True(response.Status == 200, response.Body);
                revision = long.Parse($"{JsonNode.Parse(response.Body)!["header"]!["revision"]}", CultureInfo.InvariantCulture);
            }

            return revision;
        }));
        _revision = revisions.Max();
    }
}
