using Netcd.Raft;
using Netcd.Server;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Disk;
using Netcd.Simulation.Network;
using Netcd.TestKit;
using Netcd.TestKit.Files;

namespace Netcd.Simulation.Running;

/// <summary>One simulated machine: its clock, its disk, and the member process on it, if any.</summary>
internal sealed class Host
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly ISimulatedCluster _cluster;
    private readonly SimulationRandom _random;
    private MemoryFileSystem _files;
    private SimulatedDisk? _disk;
    private int _starts;
    private int _stops;
    private int _repairs; // Of the running member.

    public Host(ISimulatedCluster cluster, MemberOptions options, HostClock clock, SimulationRandom random, MemoryFileSystem files)
    {
        _cluster = cluster;
        _random = random;
        _files = files;
        Name = options.Name;
        Options = options;
        Clock = clock;
        DiskSettings = new DiskSettings(cluster.Bug);
        Number = cluster.Network.AddHost(UrlOf(Name));
    }

    public int Number { get; }

    public string Name { get; }

    public MemberOptions Options { get; set; }

    public HostClock Clock { get; }

    public DiskSettings DiskSettings { get; }

    public SimulatedProcess? Process { get; private set; }

    /// <summary>The running member, or null.</summary>
    public Member? Member { get; private set; }

    /// <summary>The member as clients reach it: not before it has repaired what its start has found.</summary>
    public Member? ServingMember => Member is { Repair.Started.IsCompleted: true } member ? member : null;

    /// <summary>Whether the member has ever been a full part of its cluster.</summary>
    public bool HasPublished { get; private set; }

    /// <summary>The repairs that its members have finished, other than by their own logs.</summary>
    public long Repairs { get; private set; }

    public MemoryFileSystem Files => _files;

    /// <summary>The member ID, known from the first start on.</summary>
    public MemberId Id { get; private set; }

    /// <summary>Whether the member was permanently removed from the cluster.</summary>
    public bool IsRemoved { get; private set; }

    /// <summary>Whether the member's removal was requested. It may be committed before the member stops.</summary>
    public bool IsRemovalRequested { get; set; }

    /// <summary>Whether the member is supposed to be running.</summary>
    public bool IsOn { get; private set; }

    /// <summary>Whether a unit starts it again after any refusal or conflict. Otherwise most fail the run.</summary>
    public bool IsSupervised { get; set; }

    /// <summary>Why a supervised member has last exited; null if it has not.</summary>
    public string? LastRefusal { get; private set; }

    /// <summary>For a pod: waits for its place in a cluster, and returns the options to start with.</summary>
    public Func<SimulatedProcess, TimeProvider, Task<MemberOptions>>? Place { get; set; }

    /// <summary>A pod, such as <c>pod-0</c>, has the domain of its service too.</summary>
    public static string UrlOf(string name) =>
        name.StartsWith("pod-", StringComparison.Ordinal) ? $"http://{name}.pods:2380" : $"http://{name}:2380";

    public void SetFull(bool isFull) => _files.IsFull = isFull;

    public void Start()
    {
        if (IsOn || IsRemoved)
        {
            return;
        }

        IsOn = true;
        _starts++;
        _repairs = 0;
        _cluster.OnBoot(this);
        var process = new SimulatedProcess(_cluster.Timeline, _random.Fork(), AfterIteration);
        process.WriteTime = () => DiskSettings.WriteTime(_random);
        Process = process;
        _disk = new SimulatedDisk(_files, process, _random.Fork(), DiskSettings);
        process.Spawn(() => StartAsync(process, _disk));
    }

    /// <summary>Cuts the power now. Returns false if the host is already off.</summary>
    public bool CutPower(CrashKind kind)
    {
        if (!IsOn)
        {
            return false;
        }

        IsOn = false;
        Process!.Kill(); // A host that is on has a process.
        if (kind == CrashKind.KillProcess)
        {
            _cluster.Network.Close(Number);
            BackUp();
        }

        _files = _files.Crash(kind, _random.Next() & int.MaxValue);
        if (kind == CrashKind.KillProcess)
        {
            _cluster.OnExit(Member, _files);
        }

        Member = null;
        return true;
    }

    /// <summary>Stops the member and its unit, and gives the machine another disk unless that is null.</summary>
    public void TurnOff(MemoryFileSystem? disk)
    {
        _stops++;
        CutPower(CrashKind.KillProcess);
        _files = disk ?? _files;
    }

    /// <inheritdoc cref="ISimulatedCluster.BackUp"/>
    public bool BackUp() => _cluster.BackUp(this, _random);

    /// <summary>Returns what a snapshot of its volume would have.</summary>
    public MemoryFileSystem CopyFiles() => _files.Crash(CrashKind.KillProcess, seed: 0);

    /// <summary>Cuts the power during one of the next disk operations, whatever it is part of.</summary>
    public void CutPowerAfter(int operations, CrashKind kind, Action then) => _disk?.FailPowerAfter(operations, () =>
    {
        CutPower(kind);
        then();
    });

    /// <summary>Stops the member cleanly, if it is running.</summary>
    public void Stop(Action then)
    {
        if (Member is not { } member)
        {
            return;
        }

        var process = Process!;
        var isDone = false;
        process.Spawn(() => StopAsync());
        _cluster.Timeline.After(_cluster.StopTimeMax, () =>
        {
            if (!isDone && Process == process && IsOn)
            {
                throw new SimulationFailedException(Rule.MembersRun, $"{Name} did not stop within {_cluster.StopTimeMax}");
            }
        });

        async Task StopAsync()
        {
            await member.DisposeAsync();
            isDone = true;
            if (Process == process && IsOn)
            {
                Terminate(process);
                then();
            }
        }
    }

    private async Task StartAsync(SimulatedProcess process, SimulatedDisk disk)
    {
        try
        {
            var time = new ProcessClock(_cluster.Timeline, Clock, process);
            var placed = Place is null ? Options : await Place(process, time);
            var (prepared, loggers, onOpened) = _cluster.PrepareStart(
                this, placed with { Threads = process, Seed = Options.Seed + (ulong)_starts, ServePieces = ServePiecesAsync }, time);
            var member = await Member.StartAsync(
                prepared,
                disk,
                time,
                loggers,
                (options, receiver) =>
                {
                    onOpened();
                    Id = options.Id;
                    var transport = new SimulatedTransport(
                        _cluster.Network, Number, process, Clock, _cluster.Bug, options, receiver, time);
                    _cluster.Network.Listen(Number, transport);
                    return transport;
                },
                new SimulatedInquiry(_cluster.Network, Number, process, number => _cluster.Hosts[number].Member)
                {
                    IsSilent = number => _cluster.Hosts[number] is { IsSupervised: true, Process.IsFrozen: true },
                    TellsBackup = _cluster.TellsBackup,
                    AllowsSecondLearner = Options.AddsStandbyLearners,
                },
                CancellationToken.None);
            Member = member;
            _cluster.OnStart(this);
        }
#pragma warning disable CA1031 // Whatever it is, it is what the simulation looks for.
        catch (Exception failure) when (failure is not SimulationFailedException)
#pragma warning restore CA1031
        {
            if (process.IsDead)
            {
                return; // The power failed during the start.
            }

            if ((failure is IOException && _files.IsFull) || failure is MemberStartException { IsRepairRefused: true }
                || (IsSupervised && failure is MemberStartException or IOException))
            {
                ExitAndRestart(process, failure);
                return;
            }

            if (failure is MemberStartException refusal && _cluster.MayRefuse(this, refusal))
            {
                Terminate(process); // The queried member does not know this one yet, or the membership has changed since.
                _cluster.Timeline.After(RetryInterval, () =>
                {
                    Options = Options with { InitialCluster = _cluster.CurrentMembers() };
                    Start();
                });
                return;
            }

            throw new SimulationFailedException(Rule.MembersRun, $"{Name} cannot start: {failure.Message}", failure);
        }
    }

    private Task<IAsyncDisposable> ServePiecesAsync(PieceResponder respond)
    {
        _cluster.Network.Waiting[Number] = (Process, respond);
        return Task.FromResult<IAsyncDisposable>(new AsyncCleanup(() => _cluster.Network.Waiting.Remove(Number)));
    }

    private void AfterIteration()
    {
        if (Member is not { } member)
        {
            return;
        }

        HasPublished |= member.Published.IsCompletedSuccessfully;
        Repairs += member.Repair.Count - _repairs;
        _repairs = member.Repair.Count;
        _cluster.AfterIteration(this, member);
        if (!member.Completion.IsCompleted)
        {
            return;
        }

        if (member.Completion.IsFaulted && member.Completion.Exception.InnerException is MemberStartException && _files.IsFull)
        {
            Terminate(Process!); // The member reports that it cannot publish its attributes, and a supervisor restarts it.
            _cluster.Timeline.After(RetryInterval, Start);
            return;
        }

        // The disks lose no synced end of a log here, so no leader may miss one.
        if (member.StoppedForRepair
            && (IsSupervised || member.Completion.Exception?.InnerException?.GetBaseException() is not LogConflictException))
        {
            Terminate(Process!);
            _cluster.Timeline.After(TimeSpan.Zero, Start);
            return;
        }

        if (IsSupervised && member.Completion.Exception?.InnerException is MemberStartException refusal)
        {
            ExitAndRestart(Process!, refusal);
            return;
        }

        if (member.Completion.Exception?.InnerException is SimulationFailedException found)
        {
            throw new SimulationFailedException(found.Rule, found.Message, found); // Detected in a message that was sent.
        }

        if (member.Completion.IsFaulted)
        {
            throw new SimulationFailedException(
                Rule.MembersRun, $"{Name} ended by itself: {member.Completion.Exception.InnerException!.Message}",
                member.Completion.Exception);
        }

        if (member.Completion.Result == MemberStopReason.Removed)
        {
            IsRemoved = true;
            Terminate(Process!);
        }
    }

    private void ExitAndRestart(SimulatedProcess process, Exception failure)
    {
        LastRefusal = failure.Message;
        Terminate(process);
        var stops = _stops;
        _cluster.Timeline.After(RetryInterval, () =>
        {
            if (stops == _stops)
            {
                Start();
            }
        });
    }

    private void Terminate(SimulatedProcess process)
    {
        IsOn = false;
        process.Kill();
        _cluster.Network.Close(Number);
        _files = _files.Crash(CrashKind.KillProcess, seed: 0); // The process is gone, which releases its locks.
        _cluster.OnExit(Member, _files);
        Member = null;
    }
}
