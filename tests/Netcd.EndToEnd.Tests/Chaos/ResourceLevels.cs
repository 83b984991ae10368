using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Chaos;

/// <summary>Looks for leaks in the netcds of a cluster. Create it before the load begins.</summary>
internal sealed class ResourceLevels(ProcessCluster cluster, Action<string> report)
{
    private const int Samples = 200;

    // A member that has worked keeps about 30 MiB of free heap, 15 of recent entries, values and events, and 10 in malloc's arenas.
    private const int MarginKiB = 56 * 1024;
    private const int MarginThreads = 4;
    private const int MarginSockets = 2;

    // A follower keeps a connection to the leader for ten minutes for each renewal that it has forwarded at once. Seven clients renew.
    private const int MarginSocketsPerPeer = 7;

    // An etcd never closes the idle connections of its four pipeline workers.
    private const int MarginSocketsPerEtcd = 4;

    private readonly ProcessResourceUsage[] _start = Read(cluster);

    /// <summary>Under a steady load, compares the medians of the second and the last quarter of the time.</summary>
    public async Task AssertFlatAsync(TimeSpan duration)
    {
        List<ProcessResourceUsage[]> samples = [];
        using var pace = new PeriodicTimer(duration / Samples);
        while (samples.Count < Samples && await pace.WaitForNextTickAsync())
        {
            samples.Add(Read(cluster));
        }

        foreach (var (number, member) in cluster.Netcds().Index())
        {
            long Median(int quarter, Func<ProcessResourceUsage, long> metric) =>
                samples.Chunk(Samples / 4).ElementAt(quarter).Select(all => metric(all[number])).Order().ElementAt(Samples / 8);

            var (residentThen, residentNow) = (Median(1, usage => usage.ResidentKiB), Median(3, usage => usage.ResidentKiB));
            var (handlesThen, handlesNow) = (Median(1, usage => usage.Handles), Median(3, usage => usage.Handles));
            report($"{member.Name} under load: RSS {residentThen} -> {residentNow} KiB, handles {handlesThen} -> {handlesNow}");
            Assert.InRange(handlesNow, 0, handlesThen + 20);
            Assert.InRange(residentNow, 0, (residentThen * 1.1) + (16 * 1024)); // The runtime's heap fluctuates by a few MB.
        }
    }

    /// <summary>After the load, waits until no member has more than any had at the start, but for the margins.</summary>
    public async Task WaitUntilBackAsync(TimeSpan timeout)
    {
        for (var number = 0; number < _start.Length; number++) // One by one, since each member's garbage comes and goes.
        {
            await Poll.UntilAsync(
                "memory, threads and connections are back", () => Task.FromResult(IsBack(Read(cluster)[number]) ? "yes" : null),
                Describe, timeout);
        }

        report(Describe());
    }

    private static ProcessResourceUsage[] Read(ProcessCluster cluster) => [.. cluster.Netcds().Select(
        member => ProcessResourceUsage.Of(member.ProcessId ?? throw new ServerExitedException(member.LogTail()), countsSockets: true))];

    private bool IsBack(ProcessResourceUsage now) => now.OwnKiB <= _start.Max(usage => usage.OwnKiB) + MarginKiB
        && now.Threads <= _start.Max(usage => usage.Threads) + MarginThreads
        && now.Sockets <= _start.Max(usage => usage.Sockets) + MarginSockets + (MarginSocketsPerPeer * (cluster.Members.Count - 1))
            + (MarginSocketsPerEtcd * cluster.Members.Count(member => member.Program.IsEtcd));

    private string Describe() => string.Join('\n', _start.Zip(Read(cluster), static (then, now) =>
        $"own memory {then.OwnKiB} -> {now.OwnKiB} KiB, threads {then.Threads} -> {now.Threads}, sockets {then.Sockets} -> {now.Sockets}"));
}
