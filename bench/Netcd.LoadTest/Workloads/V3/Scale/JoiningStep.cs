using System.Diagnostics;
using System.Text;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Servers;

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
        var (secondSpec, secondId) = Add(store, "n1", store.Server.Spec, isLearner: true);
        using var second = Start(store, secondSpec);
        WaitUntilJoined(store, "learner joins", second);
        Change(store, "MemberPromote", ProtoField.Number(field: 1, secondId));

        var (thirdSpec, thirdId) = Add(store, "n2", secondSpec, isLearner: false);
        using var third = Start(store, thirdSpec);
        WaitUntilJoined(store, "third member joins", third);
        store.Add("both join, elections", store.Client.ReadStatus().Term - term);

        Change(store, "MemberRemove", ProtoField.Number(field: 1, thirdId));
        Change(store, "MemberRemove", ProtoField.Number(field: 1, secondId));
    }

    private static (MemberSpec Spec, long Id) Add(LargeStore store, string name, MemberSpec last, bool isLearner)
    {
        var url = $"http://127.0.0.1:{FreePort.Find()}";
        byte[] request = [.. ProtoField.Bytes(field: 1, Encoding.ASCII.GetBytes(url)), .. ProtoField.Number(field: 2, isLearner ? 1 : 0)];
        var response = Change(store, "MemberAdd", request);
        var id = ProtoField.Find(ProtoField.Find(response, field: 2).Bytes, field: 1).Number;
        return (new MemberSpec(name, url, $"{last.InitialCluster},{name}={url}"), id);
    }

    private static BenchServer Start(LargeStore store, MemberSpec spec) =>
        store.Target.Start($"{store.Flags} --initial-cluster-state existing", spec);

    private static void WaitUntilJoined(LargeStore store, string name, BenchServer member)
    {
        var leaderMB = 0.0;
        store.BesidePuts(name, () => store.Observe(name, member, () => Repeater.While(
            () => store.WaitForKeys(member, isSerializable: true),
            RetryInterval,
            () => leaderMB = Math.Max(leaderMB, store.Server.OwnMB))));
        store.Add($"{name}, most own memory of the leader MB", leaderMB);
    }

    private static byte[] Change(LargeStore store, string method, byte[] request)
    {
        for (var clock = Stopwatch.StartNew(); ; Thread.Sleep(RetryInterval))
        {
            try
            {
                return store.Client.Send($"Cluster/{method}", request);
            }
            catch (InvalidOperationException) when (clock.Elapsed < RefusalTimeMax)
            {
                // Ask again.
            }
        }
    }
}
