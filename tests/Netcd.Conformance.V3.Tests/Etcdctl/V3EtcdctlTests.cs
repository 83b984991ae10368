using System.Text.RegularExpressions;
using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Etcdctl;

/// <summary>Tests that Debian's etcdctl prints the same for netcd as for etcd.</summary>
public sealed partial class V3EtcdctlTests : EtcdComparisonTestBase
{
    [Fact]
    public async Task Etcdctl_prints_the_same_for_both_servers()
    {
        string[] commands =
        [
            "put kept 1", "put a 1", "put a 2 --prev-kv", "get a -w json", "get --prefix a --keys-only", "del a --prev-kv", "get a --rev 3",
            "compaction 3", "endpoint health", "endpoint status -w json", "endpoint hashkv -w json", "alarm list", "defrag", "member list",
            "move-leader 1234", "lease timetolive 1234", "lock name echo locked",
        ];
        foreach (var command in commands)
        {
            Assert.Equal((command, await RunAsync(Etcd, command)), (command, await RunAsync(Netcd, command)));
        }
    }

    [Fact]
    public async Task A_backup_has_all_keys()
    {
        var file = Folder.Child("backup.db");
        await RunAsync(Netcd, "put a 1");
        Assert.Contains("Snapshot saved at", await RunAsync(Netcd, $"snapshot save {file}"), StringComparison.Ordinal);

        // To print size, key count, revision and hash, etcdctl verifies the checksum and reads every page.
        Assert.Contains("\"revision\":2,", await RunAsync(Netcd, $"snapshot status {file} -w json"), StringComparison.Ordinal);
    }

    /// <summary>Runs etcdctl and returns its output, without error log lines and with times, IDs and sizes masked.</summary>
    private static async Task<string> RunAsync(V3Server server, string command)
    {
        var run = await EtcdctlV3.TryRunAsync(server.ClientUrl, command.Split(' '));
        var lines = $"{run.Output}{run.Errors}".Split('\n').Where(static line => !line.StartsWith("{\"level\"", StringComparison.Ordinal));
        var output = string.Join('\n', lines).Replace(server.ClientUrl, "URL", StringComparison.Ordinal)
            .Replace("3.4.23", "3.5.33", StringComparison.Ordinal); // netcd tells clients that it is a late 3.5.
        return $"{run.Status} {ServerSpecificValues().Replace(output, "*")}";
    }

    [GeneratedRegex(
        """(?<="(cluster_id|member_id|leader|raft_term|raftTerm|raftIndex|raftAppliedIndex|dbSize|dbSizeInUse)":)[0-9]+|(?<=took = )[0-9.]+[µm]?s|(?m)^[0-9a-f]{1,16}(?=, )|http://127\.0\.0\.1:[0-9]+""")]
    private static partial Regex ServerSpecificValues();
}
