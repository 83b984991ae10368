using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Netcd.Server;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Simulation.Bugs;
using Netcd.Simulation.Network;
using Netcd.TestKit.Files;

namespace Netcd.Simulation.Running;

/// <summary>The cluster around a <see cref="Host"/>: a whole <see cref="Simulation"/>, or one of several that share a backup.</summary>
internal interface ISimulatedCluster
{
    Timeline Timeline { get; }

    HostNetwork Network { get; }

    PlantedBug Bug { get; }

    List<Host> Hosts { get; }

    bool IsQuiet { get; }

    /// <summary>A clean stop that takes longer fails the run.</summary>
    TimeSpan StopTimeMax { get; }

    /// <inheritdoc cref="SimulatedInquiry.TellsBackup"/>
    bool TellsBackup { get; }

    Host? FindLeader();

    /// <summary>Returns the members in the form of --initial-cluster.</summary>
    ImmutableArray<InitialMember> CurrentMembers();

    /// <summary>Returns what a starting process gets, and what to do once it has opened its directory.</summary>
    (MemberOptions Options, ILoggerFactory Loggers, Action OnOpened) PrepareStart(Host host, MemberOptions options, TimeProvider time);

    /// <summary>Whether a start may fail in this way, because the members have changed.</summary>
    bool MayRefuse(Host host, MemberStartException refusal);

    void OnBoot(Host host);

    void OnStart(Host host);

    void AfterIteration(Host host, Member member);

    /// <summary>Gets the files of a process that has ended without a power cut.</summary>
    void OnExit(Member? member, MemoryFileSystem files);

    /// <summary>Checks a copy of a running member's directory. Returns false if it does not.</summary>
    bool BackUp(Host host, SimulationRandom random);
}
