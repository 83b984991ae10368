using Netcd.Disk.Files;
using Netcd.EndToEnd.Tests.Chaos.Restores;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.HandOver;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Chaos.Faults;

/// <summary>
/// Generates random faults. The same seed gives the same kinds, durations and targets, except that a fault aimed at the leader hits
/// whichever member leads at the time.
/// </summary>
internal sealed class ChaosFaultGenerator(
    ProcessCluster cluster, RestoredCopies copies, Random random, TimeSpan timeout)
{
    public const int MaxDelayMs = 400;

    private const int MaxClockOffsetSeconds = 3600;

    /// <summary>Changes the members of a cluster over v3; null for v2.</summary>
    public SecuredMembership? Secured { get; init; }

    /// <summary>
    /// In a cluster with etcd 3.6 or later, checks the files of killed members. The restored copies, which need v2, are left out.
    /// </summary>
    public HandOverChecker? HandOver { get; init; }

    /// <summary>Returns a process, disk or clock fault.</summary>
    public async Task<ChaosFault> NextMemberFaultAsync()
    {
        var kind = random.Next(27);
        var victims = await ChooseVictimsAsync(random.Next(4));
        var offset = TimeSpan.FromSeconds(random.Next(-MaxClockOffsetSeconds, MaxClockOffsetSeconds));
        var netcd = victims.FirstOrDefault(static victim => !victim.Program.IsEtcd);
        return kind switch
        {
            0 or 1 or 2 => Kill(victims),
            3 or 4 => Pause(victims),
            5 or 6 when netcd?.Disk is not null => FillDisk(netcd),
            7 or 8 when netcd is not null => SetClock(netcd, offset),
            9 => Replace(victims[0]),
            10 => Stop(victims),
            11 or 12 when HandOver is { } checker => KillAndCheck(victims, checker),
            11 => RestoreBackup(victims[0]),
            12 => RestoreKilled(victims),
            14 or 15 => SlowDown(victims, TimeSpan.FromMilliseconds(random.Next(2, MaxDelayMs)), kills: false),
            16 or 17 => SlowDown(victims, TimeSpan.FromMinutes(1), kills: kind == 17),
            >= 18 and < 21 when victims[0].Disk is not null => CutPower(victims[0], kind - 18),
            >= 21 when cluster.Netcds() is [var first, ..] => DamageFile(netcd ?? first, kind % 3, isStopped: kind >= 24),
            _ => Kill(victims[..1]),
        };
    }

    /// <summary>Returns a network fault.</summary>
    public async Task<ChaosFault> NextNetworkFaultAsync()
    {
        var kind = random.Next(4);
        var victims = await ChooseVictimsAsync(random.Next(3));
        var delay = TimeSpan.FromMilliseconds(random.Next(1, MaxDelayMs));
        var network = cluster.Network ?? throw new InvalidOperationException("The links of chaos can be cut.");
        return kind switch
        {
            0 => NetworkFault("cut", $"{Names(victims)} cut off", () => victims.ForEach(network.Isolate)),
            1 => NetworkFault("one-way cut", $"{victims[0].Name} is heard but hears nobody", () => CutOneWay(network, victims[0])),
            _ => NetworkFault(
                "delay", $"{delay.TotalMilliseconds:F0} ms to and from {victims[0].Name}", () => Delay(network, victims[0], delay)),
        };

        ChaosFault NetworkFault(string name, string description, Action inject) =>
            new(name, description, () => RunSynchronously(inject), () => RunSynchronously(network.Heal));
    }

    // Usually picks one victim, which is the leader half of the time. Sometimes picks a group, which may cost the cluster its quorum.
    private async Task<List<ProcessMember>> ChooseVictimsAsync(int breadth)
    {
        var members = cluster.Members.ToArray();
        var targetsLeader = random.Next(2) == 0;
        random.Shuffle(members);
        if (breadth == 3)
        {
            return [.. members.Take((members.Length / 2) + random.Next(2 + (members.Length / 2)))];
        }

        return targetsLeader && await TryFindLeaderAsync() is { } leader ? [leader] : [members[0]];
    }

    private async Task<ProcessMember?> TryFindLeaderAsync()
    {
        foreach (var source in cluster.Reachable.Where(member => member.Id.Length > 0))
        {
            if (await source.TryReadLeaderAsync() is { } leader)
            {
                return cluster.Members.FirstOrDefault(member => member.Id == leader);
            }
        }

        return null;
    }

    private static ChaosFault Kill(List<ProcessMember> victims) => new(
        victims.Count > 1 ? "kill -9 of several" : "kill -9",
        $"kill -9 of {Names(victims)}",
        () => Task.WhenAll(victims.Select(victim => victim.KillAsync())),
        () => RunSynchronously(() => victims.ForEach(victim => victim.Launch())));

    /// <summary>Hits one member, a majority or all, for a breadth of 0, 1 or 2.</summary>
    private ChaosFault CutPower(ProcessMember first, int breadth)
    {
        List<ProcessMember> victims =
            [.. cluster.Members.OrderBy(member => member != first).Take(1 + (breadth * (cluster.Members.Count / 2)))];
        return Kill(victims) with
        {
            Kind = $"power cut of {victims.Count}",
            Description = $"power cut of {Names(victims)}",
            InjectAsync = () => ProcessCluster.CutPowerAsync(victims),
        };
    }

    private ChaosFault DamageFile(ProcessMember victim, int file, bool isStopped)
    {
        var pattern = file == 0 && cluster.Netcds().Count > 1 ? "db" : file == 1 ? "*.snap" : "*.wal"; // Only a netcd can repair a db.
        var (kill, places) = (Kill(isStopped ? [victim] : []), new Random(random.Next()));
        return new ChaosFault(
            $"damage to {pattern}",
            $"damage to {pattern} of {(isStopped ? "stopped" : "running")} {victim.Name}",
            async () =>
            {
                await kill.InjectAsync();
                for (var flips = pattern == "db" ? 6 : 1; flips > 0; flips--) // Most pages of a small db are free.
                {
                    BitFlips.Flip(victim, pattern, places);
                }
            },
            async () =>
            {
                await kill.HealAsync();
                await BitFlips.WaitUntilRepairedAsync(victim, timeout);
            },
            NeedsAllHealthy: true);
    }

    private static ChaosFault KillAndCheck(List<ProcessMember> victims, HandOverChecker checker)
    {
        var kill = Kill(victims);
        return kill with
        {
            Kind = "kill -9 and files checked",
            InjectAsync = async () =>
            {
                await kill.InjectAsync();
                victims.ForEach(victim => checker.Verify(new PhysicalFileSystem(), victim.Options.DataDir));
            },
        };
    }

    private ChaosFault RestoreBackup(ProcessMember member) => new(
        "backup restored",
        $"backup of {member.Name}, restored beside the cluster",
        async () => await copies.RestoreAsync(await copies.BackUpAsync(member)),
        () => Task.CompletedTask);

    private ChaosFault RestoreKilled(List<ProcessMember> victims)
    {
        DirectoryCopy? copy = null;
        var kill = Kill(victims);
        return new ChaosFault(
            "kill -9 and copy restored",
            $"{kill.Description}, and a copy of {victims[0].Name} restored beside the cluster",
            async () =>
            {
                await kill.InjectAsync();
                copy = copies.Copy(victims[0]);
            },
            async () =>
            {
                await kill.HealAsync();
                await copies.RestoreAsync(copy ?? throw new InvalidOperationException("A fault ends after it began."));
            });
    }

    private static ChaosFault Stop(List<ProcessMember> victims) => new(
        "SIGTERM",
        $"SIGTERM to {Names(victims)}",
        () => Task.WhenAll(victims.Select(victim => victim.StopAsync())),
        () => RunSynchronously(() => victims.ForEach(victim => victim.Launch())));

    private static ChaosFault Pause(List<ProcessMember> victims) => new(
        "SIGSTOP",
        $"SIGSTOP of {Names(victims)}",
        () => RunSynchronously(() => victims.ForEach(victim => victim.Pause())),
        () => RunSynchronously(() => victims.ForEach(victim => victim.Resume())));

    private ChaosFault FillDisk(ProcessMember victim) => new(
        "full disk",
        $"full disk of {victim.Name}",
        () => RunSynchronously(() => victim.Disk?.Fill()),
        () => RunSynchronously(() => victim.Disk?.Free()));

    private static ChaosFault SlowDown(List<ProcessMember> victims, TimeSpan delay, bool kills)
    {
        var kill = Kill(kills ? victims : []);
        return new ChaosFault(
            kills ? "kill -9 amid a sync" : delay.TotalMilliseconds > MaxDelayMs ? "stalled disk" : "slow disk",
            $"syncs of {Names(victims)} take {delay.TotalMilliseconds:F0} ms{(kills ? ", then kill -9" : "")}",
            () => RunSynchronously(() => victims.ForEach(victim => victim.DiskFaults?.Delay(delay))),
            async () =>
            {
                await kill.InjectAsync();
                victims.ForEach(static victim => victim.DiskFaults?.Heal());
                await kill.HealAsync();
            });
    }

    private static ChaosFault SetClock(ProcessMember victim, TimeSpan offset) => new(
        "clock offset",
        $"clock of {victim.Name} {offset.TotalSeconds:+0;-0} s",
        () => RestartAsync(victim, Faketime.Ahead(offset)),
        () => RestartAsync(victim, new Dictionary<string, string>()));

    // Removes the member, wipes its data, and adds it again with the same name and address.
    private ChaosFault Replace(ProcessMember victim) => new(
        "member replaced",
        $"{victim.Name} removed, wiped and added again",
        async () =>
        {
            await (Secured?.RemoveAsync(victim) ?? cluster.RemoveAsync(victim, timeout));
            await victim.WaitForExitAsync();
        },
        async () =>
        {
            await (Secured?.AddAgainAsync(victim) ?? cluster.AddAgainAsync(victim, timeout));
            await WaitUntilJoinedAsync(victim);
        },
        NeedsAllHealthy: true);

    // Until it has its own data, a joining member needs its peers at each start and exits if it cannot reach them, so restart it as
    // needed.
    private async Task WaitUntilJoinedAsync(ProcessMember joining) => await Poll.UntilAsync(
        $"{joining.Name} has joined",
        async () =>
        {
            if (joining.ProcessId is null)
            {
                joining.Launch();
            }

            try
            {
                return await joining.TryReadAsync("/health");
            }
            catch (ServerExitedException)
            {
                return null;
            }
        },
        cluster.LogTails,
        timeout);

    private static async Task RestartAsync(ProcessMember member, IReadOnlyDictionary<string, string> environment)
    {
        await member.KillAsync();
        member.Options = member.Options with { Environment = environment };
        member.Launch();
    }

    private void CutOneWay(ClusterNetwork network, ProcessMember victim)
    {
        victim.IsCutOff = true;
        foreach (var other in cluster.Members.Where(other => other != victim))
        {
            network.Cut(other, victim);
        }
    }

    private void Delay(ClusterNetwork network, ProcessMember victim, TimeSpan delay)
    {
        foreach (var other in cluster.Members.Where(other => other != victim))
        {
            network.Delay(victim, other, delay);
        }
    }

    private static string Names(IEnumerable<ProcessMember> members) => string.Join(", ", members.Select(member => member.Name));

    private static Task RunSynchronously(Action action)
    {
        action();
        return Task.CompletedTask;
    }
}
