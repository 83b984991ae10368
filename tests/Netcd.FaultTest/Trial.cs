using System.Diagnostics;
using Netcd.FaultTest.Clients;
using Netcd.TestKit.Disks;

namespace Netcd.FaultTest;

/// <summary>One fault of one member in a new cluster, with mutual TLS and users. All clients meet it at once.</summary>
internal static class Trial
{
    /// <summary>Longer than the TTL of a lock, and than the time that a silent watch needs to leave its member.</summary>
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(22);

    /// <summary>Between two new clients, so that the table does not measure a queue of handshakes.</summary>
    private static readonly TimeSpan StartInterval = TimeSpan.FromMilliseconds(300);

    /// <summary>For the clients that balance to connect to every member.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(2);

    public static async Task<IReadOnlyList<Result>> RunAsync(FailingRole role, Fault fault, IReadOnlyList<Cell> cells)
    {
        using var cluster = await ProcessCluster.StartAsync(OptionsFor(fault));
        var leader = await cluster.LeaderAsync();
        var failing = role == FailingRole.Leader ? leader : cluster.Members.First(member => member != leader);
        int[] ports = [.. cluster.Members.OrderBy(member => member != failing).Select(static member => member.Options.ClientPort)];
        var target = Target.Of(ports, cluster.Certificates!); // The options ask for them.
        using var observer = new Observer(target with { Ports = [ports[1]] });
        using var stop = new CancellationTokenSource();
        var counting = observer.CountAsync(stop.Token);
        List<ClientRun> runs = [];
        try
        {
            await Poll.UntilAsync("the counter is written", () => observer.Changes.Count > 0);
            foreach (var cell in cells.Where(static cell => cell.Start == Start.Connected))
            {
                var run = StartClient(cell);
                await Poll.UntilAsync($"{cell.Name} works", () => Task.FromResult(run.HasWorked ? run : null), () => run.LastError);
            }

            await Task.Delay(WarmUp);
            await cluster.MoveLeaderAsync(leader); // On busy cores, the logins may have caused an election.

            runs.ForEach(static run => run.HasFaultBegun = true);
            await CauseAsync(fault, cluster, failing);
            var faultAt = DateTime.UtcNow;
            await observer.WaitForLeaderOtherThanAsync(failing);
            var leaderAt = DateTime.UtcNow;
            foreach (var cell in cells.Where(static cell => cell.Start == Start.New))
            {
                await Task.Delay(StartInterval);
                StartClient(cell);
            }

            var endAt = DateTime.UtcNow + Duration;
            await Task.Delay(Duration + IClient.Timeout);

            List<Result> results = [];
            foreach (var run in runs)
            {
                var observations = run.ObservationsOf(observer.Changes).ToList();
                var isLock = run.Cell.Work == Work.Lock;
                var onlyHolds = isLock && run.Cell.Start == Start.Connected;
                results.Add(new Result(role, fault, run.Cell)
                {
                    Outage = onlyHolds ? TimeSpan.Zero : Outage.Of(observations, faultAt, leaderAt, endAt),
                    HasProgressed = onlyHolds || observations.Exists(one => one.Due >= leaderAt && one.Done is not null),
                    LostEvents = run.CountLostEvents(observer.Changes),
                    HasLostLock = isLock && run.HasWorked && (run.HasLostLock || !await observer.IsLockedAsync(run.Cell.Key)),
                });
            }

            return [.. cells.Select(cell => results.Single(result => result.Cell == cell))];
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll([counting, .. runs.Select(static run => run.DisposeAsync().AsTask())]);
        }

        ClientRun StartClient(Cell cell)
        {
            runs.Add(new ClientRun(cell, target, observer.Changes[^1]));
            return runs[^1];
        }
    }

    private static ProcessClusterOptions OptionsFor(Fault fault) =>
        ProcessClusterOptions.Of(ServerProgram.Netcd(typeof(Trial).Assembly), members: 3) with
        {
            CertificatesBy = ServerProgram.Netcdctl(typeof(Trial).Assembly),
            HasUsers = true,
            Configure = static options => options with { NetcdFlags = ["--bcrypt-cost=4"] }, // Or the logins of all clients queue up.
            UsesV2 = false,
            HasCuttableLinks = fault == Fault.Isolated,
            FaultyCalls = fault == Fault.Hanging ? DiskCalls.Syncs : DiskCalls.None,
            MountDisk = _ => fault == Fault.Full ? new MountedDisk(megabytes: 300) : null,
        };

    /// <summary>The member has what <see cref="OptionsFor"/> has asked for.</summary>
    private static async Task CauseAsync(Fault fault, ProcessCluster cluster, ProcessMember member)
    {
        switch (fault)
        {
            case Fault.Killed:
                await member.KillAsync();
                break;
            case Fault.Frozen:
                member.Pause();
                break;
            case Fault.Isolated:
                cluster.Network!.Isolate(member);
                break;
            case Fault.Full:
                await cluster.FillDiskAsync(member);
                break;
            case Fault.Hanging:
                member.DiskFaults!.Delay(TimeSpan.FromHours(1));
                break;
            default:
                throw new UnreachableException($"{fault} is no fault.");
        }
    }
}
