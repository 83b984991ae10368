using Netcd.Disk.Files;
using Netcd.Server;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Versions;
using Netcd.Simulation.Checks;
using Netcd.TestKit.Files;
using Netcd.TestKit.HandOver;

namespace Netcd.Simulation;

/// <summary>Takes a cluster to version 3.6 or 3.7, or down from there, while the faults go on. The seed chooses the story.</summary>
internal sealed class VersionScript(Simulation simulation, int minor, ulong seed)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(90);

    private readonly Story _story = (Story)(seed % 3);
    private readonly Version _version = new(3, minor, 0);
    private bool _hasBegun;

    private enum Story
    {
        /// <summary>Bootstrapped at the version and used through v3 alone. Half way, it is downgraded.</summary>
        Downgrade,

        /// <summary>Bootstrapped at the version. Its first v2 write blocks a rollback to etcd.</summary>
        FirstV2Write,

        /// <summary>Bootstrapped at 3.4. Each member has <c>--dialect</c> from its next start on.</summary>
        Upgrade,
    }

    /// <summary>The <c>--dialect</c> of a host that is added now.</summary>
    public Version? Requested => _story switch
    {
        Story.Downgrade when _hasBegun => Target,
        Story.Upgrade when !_hasBegun => null,
        _ => _version,
    };

    public bool UsesV2 => _story != Story.Downgrade;

    /// <summary>Whether the v2 index may jump, so that a watch from index 1 is refused.</summary>
    public bool RenumbersV2 => _story != Story.Upgrade;

    private Version Target => _story == Story.Downgrade ? new Version(3, minor - 1, 0) : _version;

    public void Start(TimeSpan faultsUntil)
    {
        if (_story == Story.Upgrade)
        {
            Begin();
        }
        else if (_story == Story.Downgrade)
        {
            simulation.Timeline.At(faultsUntil / 2, Downgrade);
        }
    }

    /// <summary>Checks that an etcd could take the directory of a member that was killed or stopped, until v2 is used.</summary>
    public void CheckFiles(Member? member, IFileSystem files)
    {
        if (!UsesV2 && member?.StorageVersion is { Minor: >= 6 } storage && member.Published.IsCompletedSuccessfully
            && !V2Rollback.IsClosed(member.V2Store) && !simulation.IsQuiet)
        {
            new HandOverChecker(storage.Minor) { LearnersMax = 2, IgnoresHistory = true }.Verify(files, "/data");
        }
    }

    /// <summary>Once the faults are healed, waits until every member is at the target.</summary>
    public void Finish()
    {
        Nudge();
        simulation.RunUntil(IsFinished, simulation.Timeline.Now + TimeMax, Rule.Recovery, () => $"version {Target}:{Describe()}");
    }

    private void Begin()
    {
        _hasBegun = true;
        simulation.Hosts.ForEach(host => host.Options = host.Options with { RequestedVersion = Requested });
    }

    /// <summary>Enables the downgrade through the leader, and again until a member shows that it has happened.</summary>
    private void Downgrade()
    {
        if (simulation.FindLeader() is { Member: { } leader } host)
        {
            if (leader.Cluster.Downgrade is not null)
            {
                return;
            }

            if (leader.Cluster.ParsedVersion == _version)
            {
                Begin(); // With the flag, a restart of all members would raise the cluster again.
                host.Process!.Spawn(async () => await leader.Proposals.ProposeAsync(
                    new ClusterCommand.SetDowngrade(DowngradeJob.To(Target)), asV2Put: false, CancellationToken.None));
            }
        }

        simulation.Timeline.After(RetryInterval, Downgrade);
    }

    /// <summary>Starts the members that are off, and restarts those that run with the flag of before.</summary>
    private void Nudge()
    {
        if (IsFinished())
        {
            return;
        }

        if (simulation.FindLeader() is not null)
        {
            simulation.AddMissingHosts();
        }

        foreach (var host in simulation.Hosts)
        {
            if (_hasBegun && host.Member is { } member && member.Version.Cluster != Target && member.Cluster.ParsedVersion <= Target)
            {
                host.CutPower(CrashKind.KillProcess);
            }

            host.Start();
        }

        simulation.Timeline.After(5 * RetryInterval, Nudge);
    }

    private bool IsFinished() => (_hasBegun || _story == Story.FirstV2Write) && simulation.FindLeader()?.Member is { } leader
        && simulation.Hosts.Where(host => leader.Cluster.Members.ContainsKey(host.Id)).All(
            host => host.Member is { Cluster.IsDowngrading: false } member && member.Cluster.ParsedVersion == Target
                && member.Version.Cluster == Target);

    private string Describe() => string.Concat(simulation.Hosts.Select(static host =>
        $"\n  {host.Name} plays {host.Member?.Version.Server} at {host.Member?.Cluster.Version}, {host.Member?.Cluster.Downgrade}"));
}
