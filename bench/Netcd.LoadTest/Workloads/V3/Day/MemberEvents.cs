using System.Text;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Workloads.V3.Scale;

namespace Netcd.LoadTest.Workloads.V3.Day;

/// <summary>What an operator does to members. Each method returns the seconds from a start to the first linearizable read.</summary>
internal sealed class MemberEvents(ServerCluster cluster, KubeTraffic traffic)
{
    private static readonly TimeSpan RebootTime = TimeSpan.FromSeconds(30);

    /// <summary>etcd changes no members until all have been connected for five seconds.</summary>
    private static readonly TimeSpan PauseBetweenMembers = TimeSpan.FromSeconds(6);

    public double Restart(BenchServer member) => Restart(member, member.Member.Program, whileStopped: static () => { });

    public double Reboot(BenchServer member) => Restart(member, member.Member.Program, () =>
    {
        member.Volume?.Remount();
        Thread.Sleep(RebootTime);
    });

    public double Replace(BenchServer member) => Restart(member, member.Member.Program, () =>
    {
        var (through, url) = (cluster.Leader, member.Member.Options.AdvertisedPeerUrl ?? member.Member.Options.PeerUrl);
        var members = new ProtoFields(through.Call("Cluster/MemberList", []));
        while (members.MoveTo(field: 2) && Encoding.ASCII.GetString(ProtoFields.Find(members.Bytes, field: 3).Bytes) != url)
        {
        }

        through.Call("Cluster/MemberRemove", ProtoField.Number(field: 1, ProtoFields.Find(members.Bytes, field: 1).Number));
        member.Member.Wipe();
        through.Call("Cluster/MemberAdd", ProtoField.Text(field: 1, url));
        member.Member.Options = member.Member.Options with { JoinsExisting = true };
    });

    /// <summary>Restarts the members in turn and the leader last, as another program if one is given. Returns the slowest start.</summary>
    public double RestartAll(ServerProgram? program) => cluster.Members.OrderBy(static member => member.IsLeader).Max(member =>
    {
        var seconds = Restart(member, program ?? member.Member.Program, whileStopped: static () => { });
        Thread.Sleep(PauseBetweenMembers);
        return seconds;
    });

    private double Restart(BenchServer member, ServerProgram program, Action whileStopped)
    {
        traffic.Disconnect(member);
        Console.Error.WriteLine($"  {member.Member.Options.Name} stops{(member.IsLeader ? ", and was the leader" : "")}");
        member.Stop();
        whileStopped();
        var seconds = LargeStore.Seconds(() =>
        {
            member.Member.LaunchAs(program);
            member.WaitFor(V3CallTemplates.Get("health", isSerializable: false), key: 0);
        });
        traffic.Connect(member);
        return seconds;
    }
}
