using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;
using Netcd.TestKit.Disks;

namespace Netcd.LoadTest.Workloads.Faults;

/// <summary>Measures a quiet client of a healthy member, from half a second after another member's syncs become slow.</summary>
internal sealed class SlowDiskWorkload(string name, bool atLeader, TimeSpan delay, TimeSpan duration) : BenchWorkload(name)
{
    public override Measurement Measure(BenchTarget target)
    {
        using var cluster = target.V3.StartCluster(static shape => shape with { FaultyCalls = DiskCalls.Syncs });
        var slow = atLeader ? cluster.Leader : cluster.Follower;
        var healthy = cluster.Members.First(member => member != slow && !member.IsLeader).Endpoint;
        slow.Member.DiskFaults!.Delay(delay);
        Thread.Sleep(TimeSpan.FromSeconds(0.5));
        var (first, later) = (ProbeClient.PutAndGet(healthy, TimeSpan.FromSeconds(2.5)), ProbeClient.PutAndGet(healthy, duration));
        return new Measurement([.. first.Summarize("at first"), .. later.Summarize("after 3 s")], ErrorCount: 0);
    }
}
