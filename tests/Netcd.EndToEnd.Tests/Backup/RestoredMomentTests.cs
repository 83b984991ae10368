using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Netcd.EndToEnd.Tests.Alerts;
using Netcd.EndToEnd.Tests.Cluster;
using Netcd.EndToEnd.Tests.Faults;
using Netcd.TestKit;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;
using static Netcd.EndToEnd.Tests.Backup.BackupUnderTest;

namespace Netcd.EndToEnd.Tests.Backup;

/// <summary>
/// Writes randomly over both APIs while members are killed, paused, cut off and replaced. Then restores random points in time.
/// </summary>
[Collection(ClusterCollection.Name)]
[Trait("Tier", "Release")]
public sealed class RestoredMomentTests(ITestOutputHelper output)
{
    private static readonly string[] Faults = ["kill", "stop", "kill all", "stop all", "pause", "cut off", "cut off", "replace"];
    private static readonly int Seed = Setting("NETCD_BACKUP_SEED", CommitSeed.Value);

    private readonly Random _random = new(Seed);
    private readonly List<(string Flag, string State)> _moments = [];
    private readonly HashSet<ProcessMember> _wipedSinceUpload = [];

    [Fact]
    public async Task Each_moment_restores_exactly_from_a_directory()
    {
        using var directory = new TemporaryDirectory();
        await RunAsync(new BackupUnderTest($"--backup-url={directory.Child("backup")}"), percent: LongRun.IsExhaustive ? 100 : 25);
    }

    [Fact]
    public async Task Each_moment_restores_exactly_from_an_encrypted_bucket()
    {
        if (!OwnNetwork.IsEntered)
        {
            output.WriteLine(await OwnNetwork.RunAsync(typeof(RestoredMomentTests)));
            return;
        }

        using var directory = new TemporaryDirectory();
        using var server = SeaweedFs.Start(directory.Path);
        await SeaweedFs.CreateBucketAsync("backups");
        await File.WriteAllTextAsync(directory.Child("key"), RandomNumberGenerator.GetHexString(64));
        await RunAsync(new("--backup-url=s3://backups/a b/prod", $"--backup-key-file={directory.Child("key")}"), percent: 100);
    }

    private static async Task<string> ReadStateAsync(ProcessMember member)
    {
        var v2 = await member.TryReadAsync("/v2/keys/?sorted=true&quorum=true") ?? throw new IOException($"{member.Name} does not serve.");
        return $"{(await V3KeysAsync(member))?.ToJsonString()}\n{v2["node"]?["nodes"]?.ToJsonString()}";
    }

    /// <summary>Returns the sum of the v2 index and the v3 revision, which each write raises by one.</summary>
    private static async Task<long> CountChangesAsync(ProcessMember member)
    {
        var v2 = await member.SendAsync(RawRequest.WithForm("GET", "/v2/keys/?quorum=true", ""));
        return v2.Status == 200 ? (long)v2.EtcdIndex + await RevisionAsync(member) : throw new IOException(v2.Body);
    }

    private async Task RunAsync(BackupUnderTest backup, int percent)
    {
        output.WriteLine($"NETCD_BACKUP_SEED={Seed}");
        using (var cluster = await ProcessCluster.StartAsync(backup.Options(3) with { HasCuttableLinks = true, SnapshotCount = 100 }))
        {
            var first = cluster.Members[0];
            try
            {
                await backup.WaitUntilCurrentAsync(first);
                for (var faults = Setting("NETCD_BACKUP_FAULTS", 40 * percent / 100); faults > 0; faults--)
                {
                    await InjectAndHealAsync(cluster, backup, Pick(Faults));
                }

                await Retry.UntilAsync("a last write succeeds", () => first.TryPutAsync());
                await backup.WaitUntilCurrentAsync(first);
            }
            finally
            {
                var lines = cluster.Members.SelectMany(static member => member.Log.Split('\n').Select(line => $"{member.Name} {line}\n"));
                output.WriteLine(string.Concat(lines.Where(static line => line.Contains("the backup", StringComparison.Ordinal))));
            }
        }

        Assert.Single((await backup.NetcdctlAsync(["archive", "verify", .. backup.Flags])).TrimEnd().Split('\n')); // A gap starts a line.
        var count = Setting("NETCD_BACKUP_MOMENTS", 50 * percent / 100);
        Assert.InRange(count, 1, _moments.Count);
        foreach (var (flag, state) in _moments.OrderBy(_ => _random.Next()).Take(count))
        {
            output.WriteLine($"restoring {flag}, one of {_moments.Count} moments");
            await backup.RestoreAsync([.. backup.Flags, flag], async copy => Assert.Equal(state, await ReadStateAsync(copy)));
        }
    }

    private async Task InjectAndHealAsync(ProcessCluster cluster, BackupUnderTest backup, string fault)
    {
        var victims = fault.EndsWith("all", StringComparison.Ordinal) ? cluster.Members : [Pick(cluster.Members)];
        var others = cluster.Members.Except(victims).ToList();
        output.WriteLine($"{fault}: {string.Join(' ', victims.Select(static victim => victim.Name))}");
        if (fault == "replace" && _wipedSinceUpload.Add(victims[0]) && _wipedSinceUpload.Count == cluster.Members.Count)
        {
            // Its WAL may be the last with some writes: a claim's trial holds them back, and begins anew when all members restart.
            await backup.WaitUntilCurrentAsync(others[0]);
            _wipedSinceUpload.ExceptWith(others);
        }

        var injected = Task.WhenAll(victims.Select(victim => fault switch
        {
            "cut off" => Task.Run(() => cluster.Network!.Isolate(victim)),
            "pause" => Task.Run(victim.Pause),
            "stop" or "stop all" => victim.StopAsync(),
            _ => victim.KillAsync(),
        }));
        await (others.Count > 0 ? WriteRandomlyAsync(others) : Task.CompletedTask);
        await injected;
        foreach (var victim in victims)
        {
            if (fault == "replace")
            {
                victim.Wipe();
            }

            victim.Options = victim.Options with { NetcdFlags = fault == "replace" ? [$"--rejoin={others[0].Options.ClientUrl}"] : [] };
            Action heal = fault switch { "cut off" => cluster.Network!.Heal, "pause" => victim.Resume, _ => victim.Launch };
            heal();
        }

        await WriteRandomlyAsync(cluster.Members);
    }

    /// <summary>Waits until the members serve, and records points in time with their states. Stops at a failure.</summary>
    private async Task WriteRandomlyAsync(IReadOnlyList<ProcessMember> members)
    {
        await Task.WhenAll(members.Select(one => Retry.UntilAsync($"{one.Name} serves", async () => await RevisionAsync(one) > 0)));
        await Retry.AttemptAsync(async () =>
        {
            for (var writes = _random.Next(5, 60); writes > 0; writes--)
            {
                var (member, key) = (Pick(members), $"k{_random.Next(20)}");
                var changes = await CountChangesAsync(member);
                if (await (_random.Next(10) < 3 ? WriteV2Async(member, key) : WriteV3Async(member, key)) is { } flag)
                {
                    // A write that has failed earlier may be applied at any time. The state would then not be that of this write.
                    var state = await ReadStateAsync(member);
                    if (await CountChangesAsync(member) == changes + 1)
                    {
                        _moments.Add((flag, state));
                    }
                }
            }
        });
    }

    private async Task<string?> WriteV2Async(ProcessMember member, string key)
    {
        var method = Pick(["PUT", "PUT", "DELETE"]);
        var response = await member.SendAsync(RawRequest.WithForm(method, $"/v2/keys/{key}", $"value={_random.Next()}"));
        return response.Status switch
        {
            < 300 => $"--v2-index={JsonNode.Parse(response.Body)?["node"]?["modifiedIndex"]}",
            404 => null,
            _ => throw new IOException(response.Body),
        };
    }

    private async Task<string?> WriteV3Async(ProcessMember member, string key)
    {
        var value = new byte[_random.Next(300)];
        _random.NextBytes(value);
        var (from, to) = (V3Gateway.Base64($"{key}x"), V3Gateway.Base64("k2"));
        var operations = _random.Next(7) > 0
            ? $$$"""{"request_put":{"key":"{{{V3Gateway.Base64(key)}}}","value":"{{{Convert.ToBase64String(value)}}}"}}"""
            : $$$"""{"request_delete_range":{"key":"{{{from}}}","range_end":"{{{to}}}"}},{"request_put":{"key":"eg=="}}""";
        var revision = (await CallAsync(member, "kv/txn", $$"""{"success":[{{operations}}]}"""))["header"]?["revision"];
        await (_random.Next(20) == 0 ? CallAsync(member, "kv/compaction", $$"""{"revision":{{revision}}}""") : Task.CompletedTask);
        return $"--revision={revision}";
    }

    private T Pick<T>(IReadOnlyList<T> choices) => choices[_random.Next(choices.Count)];
}
