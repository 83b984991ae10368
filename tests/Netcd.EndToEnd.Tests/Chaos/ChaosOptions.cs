using System.Globalization;
using Netcd.TestKit;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Chaos;

/// <summary>The parameters of a chaos run. The seed determines the faults, their targets and their durations.</summary>
internal sealed record ChaosOptions
{
    private const int SecondsInCi = 30;
    private const int SecondsInLongRun = 900;

    public required int Seed { get; init; }

    /// <summary>The cluster size.</summary>
    public required int Members { get; init; }

    /// <summary>The number of members that run a real etcd.</summary>
    public required int Etcds { get; init; }

    /// <summary>The number of further members that run the last release of netcd.</summary>
    public int Released { get; init; }

    /// <summary>The release of the etcd members, if <c>eng/chaos.sh</c> names one.</summary>
    public EtcdRelease? Release { get; } = EtcdRelease.FromVariable("NETCD_ETCD");

    /// <summary>Their program. Without a release, odd seeds choose 3.5 and even ones 3.4.</summary>
    public ServerProgram Etcd => Release?.Server ?? (Seed % 2 != 0 ? ServerProgram.Etcd35 : TestServers.Etcd);

    /// <summary>Whether there are v2 clients.</summary>
    public bool HasV2 => Release?.ServesV2 ?? true;

    /// <summary>Whether v3 authentication is on. In a mixed cluster every fourth seed does without, and changes members over v2.</summary>
    public bool HasUsers => Etcds == 0 || Seed % 4 != 2;

    /// <summary>Whether clients take locks. etcd 3.4 grants one to a waiter whose lease has ended.</summary>
    public bool HasLocks => Etcds == 0 || (Release is null ? Seed % 2 != 0 : Release.Version.Minor > 4);

    /// <summary>How long faults are injected, excluding setup and verification.</summary>
    public TimeSpan Duration { get; init; } =
        TimeSpan.FromSeconds(ReadInt("NETCD_CHAOS_SECONDS") ?? LongRun.Choose(SecondsInCi, SecondsInLongRun));

    /// <summary>How long a heavier load runs after the faults. Memory and handles must stay flat under it.</summary>
    public TimeSpan Soak { get; init; }

    /// <summary>Whether the run waits until memory, threads and connections are back. That takes too long for CI.</summary>
    public bool Settles => Soak > TimeSpan.Zero || LongRun.IsOn || ReadInt("NETCD_CHAOS_MEMBERS") is not null;

    /// <summary>The command that replays the same faults.</summary>
    public string ReplayCommand => string.Create(
        CultureInfo.InvariantCulture,
        $"eng/chaos.sh --seed {Seed} --members {Members} --etcds {Etcds} --seconds {Duration.TotalSeconds:F0}")
        + (Released == 0 ? "" : $" --released {Released}")
        + (Release is null ? "" : $" --etcd {Path.GetDirectoryName(Etcd.Path)}");

    /// <summary>Returns the single run that <c>eng/chaos.sh</c> requests, or null.</summary>
    public static ChaosOptions? FromEnvironment() => ReadInt("NETCD_CHAOS_MEMBERS") is { } members
        ? new ChaosOptions
        {
            Seed = ReadInt("NETCD_SEED") ?? CommitSeed.Value,
            Members = members,
            Etcds = ReadInt("NETCD_CHAOS_ETCDS") ?? 0,
            Released = ReadInt("NETCD_CHAOS_RELEASED") ?? 0,
        }
        : null;

    public static int? ReadInt(string variable) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), CultureInfo.InvariantCulture, out var number) ? number : null;
}
