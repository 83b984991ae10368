using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Workloads.V3.Store;

namespace Netcd.LoadTest.Workloads.V3.Scale;

/// <summary>Measures the writes of three etcd members, while the program of a side is their backup agent, and then their learner.</summary>
/// <remarks>A netcd asks for hashes rarely, so a second step asks for them as it does, one member after another.</remarks>
internal sealed class TrialWorkload(LoadTestOptions options) : BenchWorkload("v3trial")
{
    private const int ValueBytes = 10_000;

    public override Measurement Measure(BenchTarget target)
    {
        var etcd = new ServerProgram("etcd 3.5", BenchBinaries.InstallEtcd35("etcd"), Arguments: []);
        var program = etcd;
        using var cluster = target.V3.StartCluster(shape =>
        {
            program = shape.Programs[0] with { Arguments = [.. shape.Programs[0].Arguments.Except(["--enable-v2"])] };
            return shape with
            {
                Programs = [etcd, etcd, etcd],
                UsesV2 = false,
                BackupUrl = "backup",
                ExtraFlags = ["--quota-backend-bytes=8000000000", "--snapshot-count=2000"],
            };
        });
        var leader = cluster.Leader;
        using var client = new StoreClient(leader.Endpoint);
        client.Fill(LargeStore.Prefix, options.KeyCount, ValueBytes);
        var agent = HasAgent(program)
            ? new AgentStep(program, leader).Measure(options.Duration)
            : (Metrics: AgentStep.None, ErrorCount: 0);
        var (learner, _) = JoiningStep.Add(cluster, client, program, isLearner: true);
        learner.WaitFor(V3CallTemplates.Get(LargeStore.Prefix, isSerializable: true), options.KeyCount - 1, ValueBytes);
        if (!program.IsEtcd)
        {
            learner.WaitUntil(() => learner.GetText("/metrics").Contains("\nnetcd_backup_last_write_age", StringComparison.Ordinal));
        }

        BenchBinaries.Shell("sync");
        using var steady = BesidePuts(leader, () => Thread.Sleep(options.Duration));
        var compared = learner.GetText("/metrics").Split("\nnetcd_hash_compared_revision{").Length - 1;
        var hashSeconds = 0.0;
        using var hashing = BesidePuts(leader, () => hashSeconds = LargeStore.Seconds(
            () => cluster.Members.ToList().ForEach(static member => member.Call("Maintenance/HashKV", []))));
        return new Measurement(
            [
                .. agent.Metrics,
                .. steady.Latencies.Summarize("puts"),
                new("members that the learner has compared", compared, Better.Higher),
                new("three hashes, s", hashSeconds, Better.Lower),
                .. hashing.Latencies.Summarize("puts during the hashes"),
                new("RSS of the learner MB", learner.RssMB, Better.Lower),
            ],
            agent.ErrorCount + steady.ErrorCount + hashing.ErrorCount);
    }

    /// <summary>Releases up to 0.8.0 have none.</summary>
    private static bool HasAgent(ServerProgram program) =>
        !program.IsEtcd && ChildProcess.Succeed(program.Path, "--help").Contains("backup-agent", StringComparison.Ordinal);

    private static FixedRateWriter BesidePuts(BenchServer server, Action action)
    {
        var puts = FixedRateWriter.ForV3(server.Endpoint);
        action();
        puts.Stop();
        return puts;
    }
}
