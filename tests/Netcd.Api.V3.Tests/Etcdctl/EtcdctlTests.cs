using System.Text.RegularExpressions;
using Netcd.Api.V3.Tests.SideBySide;
using Netcd.TestKit.Processes;

namespace Netcd.Api.V3.Tests.Etcdctl;

/// <summary>Debian's etcdctl says the same of netcd as of etcd.</summary>
[Trait("Takes", "Long")]
public sealed partial class EtcdctlTests : EtcdAndNetcd
{
    private static readonly Dictionary<string, string> VersionThree = new() { ["ETCDCTL_API"] = "3" };

    [Fact]
    public async Task It_is_served_alike()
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

        // Bytes, keys of all buckets, revision, hash: etcdctl has looked at its sum and at all of its pages.
        Assert.Contains("\"revision\":2,", await RunAsync(Netcd, $"snapshot status {file} -w json"), StringComparison.Ordinal);
    }

    /// <summary>What it prints, but for errors' log lines, times, IDs and sizes.</summary>
    private static async Task<string> RunAsync(V3Server server, string command)
    {
        var run = await ChildProcess.RunAsync(
            "/usr/bin/etcdctl", ["--endpoints", server.ClientUrl, .. command.Split(' ')], VersionThree);
        var lines = $"{run.Output}{run.Errors}".Split('\n').Where(static line => !line.StartsWith("{\"level\"", StringComparison.Ordinal));
        return $"{run.Status} {Own().Replace(string.Join('\n', lines).Replace(server.ClientUrl, "URL", StringComparison.Ordinal), "*")}";
    }

    [GeneratedRegex("""(?<="(cluster_id|member_id|leader|raft_term|raftTerm|raftIndex|raftAppliedIndex|dbSize|dbSizeInUse)":)[0-9]+|(?<=took = )[0-9.]+[µm]?s|(?m)^[0-9a-f]{1,16}(?=, )|http://127\.0\.0\.1:[0-9]+""")]
    private static partial Regex Own();
}
