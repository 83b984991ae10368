using System.Text.Json.Nodes;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Workloads.V3.Scale;
using Netcd.LoadTest.Workloads.V3.Store;

namespace Netcd.LoadTest.Workloads.V3.Day;

/// <summary>What an operator does with the continuous backup. Each method checks its result, and returns netcdctl's seconds.</summary>
internal sealed class BackupEvents(ServerCluster cluster, LoadTestOptions options)
{
    /// <summary>The first 10,000 pods, and the count of all.</summary>
    private static readonly byte[] PodPage = [.. StoreClient.Range(KubeObjects.Pods), .. ProtoField.Number(field: 3, 10_000)];

    /// <summary>Deletes the reports, and puts them back.</summary>
    public double Undo()
    {
        var member = cluster.Follower;
        using var client = new StoreClient(member.Endpoint);
        var deletedAt = client.Call("KV/DeleteRange", StoreClient.Range(KubeObjects.Reports));
        WaitForBackup(deletedAt);
        string[] tls = cluster.Processes.Certificates is { } issued && issued.FilesOf("root") is var (cert, key)
            ? ["--cacert", issued.ClientAuthorityFile, "--cert", cert, "--key", key]
            : [];
        string[] undo = ["undo", KubeObjects.Reports, "--revision", $"{deletedAt - 1}", "--yes"];
        var seconds = LargeStore.Seconds(() => RunOnBackup(["--endpoints", member.Member.Options.ClientUrl, .. tls, .. undo]));
        var counted = client.Send("KV/Range", [.. StoreClient.Range(KubeObjects.Reports), .. ProtoField.Number(field: 9, 1)]);
        return ProtoField.Find(counted, field: 4).Number is var count && count == options.Reports
            ? seconds
            : throw new InvalidOperationException($"The undo has put back {count} keys, not {options.Reports}.");
    }

    /// <summary>Restores the present revision, starts a member on the result, and compares its pods with the cluster's.</summary>
    public double Restore()
    {
        var member = cluster.Follower;
        var folder = $"{Path.GetDirectoryName(member.Folder)}/restored";
        var spec = new ServerOptions { Name = "n1", DataDir = $"{folder}/n1", HeapMiB = options.HeapMiB };
        var expected = member.Call("KV/Range", PodPage);
        var revision = StoreClient.RevisionOf(expected);
        WaitForBackup(revision);
        var seconds = LargeStore.Seconds(() => RunOnBackup(
            "restore", "--revision", $"{revision}", "--output-dir", folder, "--initial-cluster", $"n1={spec.PeerUrl}"));
        using (var process = new ProcessMember(member.Member.Program, spec))
        {
            var restored = new BenchServer(cluster, process);
            process.Launch();
            restored.WaitFor(V3CallTemplates.Get("health", isSerializable: false), key: 0);
            if (!WithoutHeader(restored.Call("KV/Range", PodPage)).SequenceEqual(WithoutHeader(expected)))
            {
                throw new InvalidOperationException($"The restored pods differ from the cluster's at revision {revision}.");
            }
        }

        Directory.Delete(folder, recursive: true);
        return seconds;

        static ReadOnlySpan<byte> WithoutHeader(byte[] response) => response.AsSpan(2 + response[1]); // It is shorter than 128 bytes.
    }

    private void WaitForBackup(long revision) => cluster.Leader.WaitUntil(() =>
    {
        Thread.Sleep(TimeSpan.FromSeconds(2));
        return RunOnBackup("archive", "list", "-w", "json").Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Any(span => (long?)JsonNode.Parse(span)?["to"]?["revision"] >= revision);
    });

    private string RunOnBackup(params string[] arguments) =>
        ChildProcess.Succeed(BenchBinaries.Netcdctl(options), [.. arguments, .. cluster.Processes.Backup!.Flags]); // See Refusals.
}
