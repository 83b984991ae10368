using System.Diagnostics;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Workloads.V3.Store;

namespace Netcd.LoadTest.Workloads.V3.Scale;

/// <summary>Grows a large member to a cluster of three under writes, and shrinks it again.</summary>
/// <remarks>The second member joins as a learner, to keep the quorum. Only with two voters can the third cause an election.</remarks>
internal static class JoiningStep
{
    /// <summary>Members refuse a change until they have been connected for five seconds, and a promotion while the learner lags.</summary>
    private static readonly TimeSpan RefusalTimeMax = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(200);

    public static void Run(LargeStore store)
    {
        var term = store.Client.ReadStatus().Term;
        var (second, secondId) = Add(store.Server.Cluster, store.Client, store.Server.Member.Program, isLearner: true);
        WaitUntilJoined(store, "learner joins", second);
        Change(store.Client, "MemberPromote", ProtoField.Number(field: 1, secondId));
        var (third, thirdId) = Add(store.Server.Cluster, store.Client, store.Server.Member.Program, isLearner: false);
        WaitUntilJoined(store, "third member joins", third);
        store.Add("both join, elections", store.Client.ReadStatus().Term - term);

        foreach (var (server, id) in new[] { (third, thirdId), (second, secondId) })
        {
            Change(store.Client, "MemberRemove", ProtoField.Number(field: 1, id));
            server.Member.Dispose();
            server.Member.Wipe();
        }
    }

    /// <summary>Adds a member through a client of the cluster, and starts it.</summary>
    public static (BenchServer Server, long Id) Add(ServerCluster cluster, StoreClient client, ServerProgram program, bool isLearner)
    {
        var member = cluster.Processes.CreateMember(program);
        byte[] request = [.. ProtoField.Text(field: 1, member.Options.PeerUrl), .. ProtoField.Number(field: 2, isLearner ? 1 : 0)];
        var response = Change(client, "MemberAdd", request);
        cluster.Processes.Join(member);
        return (new BenchServer(cluster, member), ProtoField.Find(ProtoField.Find(response, field: 2).Bytes, field: 1).Number);
    }

    private static void WaitUntilJoined(LargeStore store, string name, BenchServer member)
    {
        var leaderMB = 0.0;
        store.BesidePuts(name, () => store.Observe(name, member, () => Repeater.While(
            () => store.WaitForKeys(member, isSerializable: true),
            RetryInterval,
            () => leaderMB = Math.Max(leaderMB, store.Server.OwnMB))));
        store.Add($"{name}, most own memory of the leader MB", leaderMB);
    }

    private static byte[] Change(StoreClient client, string method, byte[] request)
    {
        for (var clock = Stopwatch.StartNew(); ; Thread.Sleep(RetryInterval))
        {
            try
            {
                return client.Send($"Cluster/{method}", request);
            }
            catch (InvalidOperationException) when (clock.Elapsed < RefusalTimeMax)
            {
                // Ask again.
            }
        }
    }
}
