using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Server;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.Scheduling;
using Netcd.Simulation.Bugs;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Disk;
using Netcd.Simulation.Network;
using Netcd.Simulation.Running;
using Netcd.TestKit.Files;

namespace Netcd.Simulation.Backup;

/// <summary>A machine whose member has a continuous backup. A supervisor starts it again unless it was removed.</summary>
internal sealed class BackupHost(BackupSimulation run, BackupCluster cluster, MemberOptions options, MemoryFileSystem files)
{
    private const string MemberFolder = "/data/member";

    private static readonly TimeSpan SkewMax = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly SimulationRandom _random = run.Random.Fork();
    private MemoryFileSystem _files = files;

    public int Number { get; } = cluster.Network.AddHost(Host.UrlOf(options.Name));

    public MemberOptions Options { get; private set; } = options;

    public HostClock Clock { get; } = new(run.Timeline, run.Random.Between(-SkewMax, SkewMax), driftPpm: 0);

    /// <summary>Null while the host is off.</summary>
    public SimulatedProcess? Process { get; private set; }

    public Member? Member { get; private set; }

    public bool IsRemoved { get; private set; }

    /// <summary>Returns what a snapshot of its volume would have.</summary>
    public MemoryFileSystem CopyFiles() => _files.Crash(CrashKind.KillProcess, seed: 0);

    public void Start()
    {
        if (Process is null && !IsRemoved)
        {
            var process = Process = new SimulatedProcess(run.Timeline, _random.Fork(), AfterIteration);
            process.Spawn(() => StartAsync(process));
        }
    }

    public void Crash(CrashKind kind)
    {
        Process?.Kill();
        _files = _files.Crash(kind, _random.Next() & int.MaxValue);
        Process = null;
        Member = null;
    }

    /// <summary>Stops the member cleanly, and then acts.</summary>
    public void Stop(Action then)
    {
        if (Member is not { } member || Process is not { } process)
        {
            Crash(CrashKind.KillProcess);
            then();
            return;
        }

        Member = null;
        process.Spawn(async () =>
        {
            await member.DisposeAsync();
            Crash(CrashKind.KillProcess);
            run.Timeline.After(TimeSpan.Zero, then);
        });
    }

    private async Task StartAsync(SimulatedProcess process)
    {
        var time = new ProcessClock(run.Timeline, Clock, process);
        var threads = new WaitingThreads(process, time);
        var tags = PlantMistakeInFiles();
        var archive = cluster.Archive with { OpenBucket = _ => run.Bucket.Connect(threads.Wait, cluster.OnUpload), NewId = NewId };
        try
        {
            Member = await Member.StartAsync(
                Options with { Threads = threads, Seed = _random.Next(), Archive = archive },
                new SimulatedDisk(_files, process, _random.Fork(), new DiskSettings(new PlantedBug())),
                time,
                run.Log?.For($"{cluster.Name}/{Options.Name}") ?? NullLoggerFactory.Instance,
                (transportOptions, receiver) =>
                {
                    tags.ForEach(name => _files.WriteAll($"{MemberFolder}/{name}", []));
                    var transport = new SimulatedTransport(
                        cluster.Network, Number, process, Clock, new PlantedBug(), transportOptions, receiver, time);
                    cluster.Network.Listen(Number, transport);
                    return transport;
                },
                new SimulatedInquiry(cluster.Network, Number, process, number => cluster.Hosts[number].Member)
                {
                    TellsBackup = run.Mistake != BackupMistake.ForgetTag,
                },
                CancellationToken.None);
            Options = Options with { ForceNewCluster = false };
        }
        catch (MemberStartException) when (Options.JoinsExisting || cluster.HasRemovedMembers)
        {
            Crash(CrashKind.KillProcess); // Its peers do not know it yet, or no longer.
            Options = Options with { InitialCluster = cluster.ListMembers() };
            run.Timeline.After(RetryInterval, Start);
        }
    }

    /// <summary>Returns the names of the files to put back once the directory is open.</summary>
    private List<string> PlantMistakeInFiles()
    {
        var markers = !_files.DirectoryExists(MemberFolder) ? []
            : _files.List(MemberFolder).Where(static name => name.StartsWith("backup-", StringComparison.Ordinal)).ToList();
        if (run.Mistake == BackupMistake.ForgetTag)
        {
            markers.FindAll(static name => !name.StartsWith("backup-after-", StringComparison.Ordinal))
                .ForEach(name => _files.DeleteFile($"{MemberFolder}/{name}"));
        }

        return run.Mistake == BackupMistake.KeepTagWhenForced && Options.ForceNewCluster ? markers : [];
    }

    private uint NewId() => run.Mistake == BackupMistake.ShareNames ? 1 : (uint)_random.Next() | 1;

    private void AfterIteration()
    {
        if (Member?.Completion is not { IsCompleted: true } end)
        {
            return;
        }

        if (end.IsFaulted)
        {
            throw new SimulationFailedException(Rule.MembersRun, $"{Options.Name} ended by itself: {end.Exception.Message}", end.Exception);
        }

        IsRemoved = end.Result == MemberStopReason.Removed;
        Crash(CrashKind.KillProcess);
    }

    /// <summary>Lets background work end only after the time that its calls of the store have taken.</summary>
    private sealed class WaitingThreads(SimulatedProcess process, TimeProvider time) : IMemberThreads
    {
        private TimeSpan _waited;

        public TaskCreationOptions CompletionOptions => process.CompletionOptions;

        public void Start(IDriverLoop driver) => process.Start(driver);

        public void Wait(TimeSpan latency) => _waited += latency;

        public async Task Run(Action work)
        {
            var waited = TimeSpan.Zero;
            await process.Run(() =>
            {
                _waited = TimeSpan.Zero;
                work();
                waited = _waited;
            });
            if (waited > TimeSpan.Zero)
            {
                await Task.Delay(waited + TimeSpan.FromMilliseconds(1), time); // A timer rounds down.
            }
        }
    }
}
