using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json.Nodes;
using Netcd.EndToEnd.Tests.Clients;
using Netcd.EndToEnd.Tests.Cluster;
using Netcd.EndToEnd.Tests.Faults;
using Netcd.TestKit;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;
using static Netcd.EndToEnd.Tests.Backup.BackupUnderTest;

namespace Netcd.EndToEnd.Tests.Backup;

[Collection(ClusterCollection.Name)]
[Trait("Tier", "Release")]
public sealed class BackupLoadTests(ITestOutputHelper output)
{
    [Fact]
    public async Task At_most_ten_seconds_are_missing_when_all_members_are_lost()
    {
        using var directory = new TemporaryDirectory();
        var backup = new BackupUnderTest($"--backup-url={directory.Child("backup")}");
        using var cluster = await ProcessCluster.StartAsync(backup.Options(members: 3));
        await backup.WaitUntilCurrentAsync(cluster.Members[0]);
        var (acknowledged, clock) = (new ConcurrentBag<(long Revision, double Second)>(), Stopwatch.StartNew());

        var writers = Task.WhenAll(Enumerable.Range(0, 32).Select(number => WriteUntilKilledAsync(cluster.Members[number % 3], number)));
        await Task.Delay(TimeSpan.FromSeconds(20));
        await Task.WhenAll([.. cluster.Members.Select(static member => member.KillAsync()), writers]);

        await backup.RestoreAsync(backup.Flags, async copy =>
        {
            var newest = (await V3KeysAsync(copy))!.AsArray().Max(static pair => Number(pair?["mod_revision"]));
            var lost = acknowledged.Where(write => write.Revision > newest).Select(static write => write.Second).DefaultIfEmpty().ToList();
            output.WriteLine($"Of {acknowledged.Count} writes, those of the last {lost.Max() - lost.Min():F1} s are missing.");
            Assert.InRange(lost.Max() - lost.Min(), 0, 10);
        });

        async Task WriteUntilKilledAsync(ProcessMember member, int number)
        {
            var request = RawRequest.Create("POST", "/v3/kv/txn", [], $$"""{"success":[{"request_put":{{Pair(number, 1024, 1)}}}]}""");
            while (member.IsReachable)
            {
                await Retry.AttemptAsync(async () =>
                {
                    using var connection = await member.Running.ConnectAsync();
                    while (await connection.ExchangeAsync(request) is { Status: 200 } response)
                    {
                        acknowledged.Add((Number(JsonNode.Parse(response.Body)?["header"]?["revision"]), clock.Elapsed.TotalSeconds));
                    }
                });
                await Task.Delay(100);
            }
        }
    }

    /// <summary>It needs three times NETCD_BACKUP_MEGABYTES in TMPDIR.</summary>
    [Fact]
    public async Task A_large_store_is_archived_and_restored_in_a_limited_heap()
    {
        using var directory = new TemporaryDirectory();
        var backup = new BackupUnderTest($"--backup-url={directory.Child("backup")}");
        var keys = 4 * Setting("NETCD_BACKUP_MEGABYTES", LongRun.IsExhaustive ? 8000 : 4400); // Offsets beyond 32 bits.
        using (var cluster = await ProcessCluster.StartAsync(backup.Options(members: 1)))
        {
            var member = cluster.Members[0];
            await Parallel.ForAsync(0, keys, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (number, _) =>
                await Retry.UntilAsync("a put succeeds", async () => await member.TryCallAsync("kv/put", $"{LargePair(number)}") != null));
            await backup.WaitUntilCurrentAsync(member);
            await backup.NetcdctlAsync("--endpoints", member.Options.ClientUrl, "snapshot", "save", directory.Child("saved.db"));
            output.WriteLine($"The member's memory has peaked at {ProcessResourceUsage.Of(member.Running.Id).PeakKiB >> 10} MiB.");
        }

        var fromFile = await backup.RestoreAsync([$"--snapshot={directory.Child("saved.db")}"], InspectAsync);
        File.Delete(directory.Child("saved.db"));
        var fromBackup = await backup.RestoreAsync(backup.Flags, InspectAsync);

        output.WriteLine($"{keys / 4} MB restore in {fromBackup}, and from a file in {fromFile}; heap: {HeapMiB} MiB.");

        async Task InspectAsync(ProcessMember copy)
        {
            var all = await CallAsync(copy, "kv/range", $$"""{{{V3GatewayClient.AllKeys}},"count_only":true}""");
            Assert.Equal(keys, Number(all["count"]));
            foreach (var pair in Enumerable.Range(0, keys).Where(static number => number % 100 == 0).Select(LargePair))
            {
                var found = await CallAsync(copy, "kv/range", $$"""{"key":"{{pair["key"]}}"}""");
                Assert.Equal($"{pair["value"]}", $"{found["kvs"]?[0]?["value"]}");
            }
        }
    }

    /// <summary>Its value has 250 KB, and compresses to a quarter.</summary>
    private static JsonNode LargePair(int number) => Pair(number, randomBytes: 62_500, repeats: 4);

    private static JsonObject Pair(int number, int randomBytes, int repeats)
    {
        var part = new byte[randomBytes];
        new Random(number).NextBytes(part);
        var value = new byte[randomBytes * repeats];
        for (var offset = 0; offset < value.Length; offset += randomBytes)
        {
            part.CopyTo(value, offset);
        }

        return new() { ["key"] = V3Gateway.Base64($"{number:D8}"), ["value"] = Convert.ToBase64String(value) };
    }
}
