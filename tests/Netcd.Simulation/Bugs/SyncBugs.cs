using Netcd.Disk.Files;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Disk;
using Netcd.Simulation.Faults;

namespace Netcd.Simulation.Bugs;

/// <summary>Skips one in three WAL syncs.</summary>
internal sealed class SkippedSync(SimulationRandom random) : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.PromisesOutliveCrashes];

    public override void OnSync(SimulatedDisk disk, IFile file, int writtenBytes)
    {
        if (!WalFile.Is(file) || !random.Percent(33))
        {
            file.Sync();
        }
    }
}

/// <summary>Delays WAL syncs, so entries are applied and acknowledged before they are durable.</summary>
internal sealed class LateSync : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.PromisesOutliveCrashes];

    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(60);

    public override void OnSync(SimulatedDisk disk, IFile file, int writtenBytes)
    {
        if (WalFile.Is(file))
        {
            disk.Process.After(Delay, file.Sync);
        }
        else
        {
            file.Sync();
        }
    }
}

/// <summary>Does not sync a hard state that is written without entries, such as a vote. A crash loses it.</summary>
internal sealed class ForgottenVote : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.PromisesOutliveCrashes];

    private const int StateBytesMax = 64;

    public override void OnSync(SimulatedDisk disk, IFile file, int writtenBytes)
    {
        if (!WalFile.Is(file) || writtenBytes > StateBytesMax)
        {
            file.Sync();
        }
    }
}

/// <summary>Buffers WAL writes until the next sync. Until then, a change of the commit index alone exists only in process memory.</summary>
internal sealed class BufferedWrites : PlantedBug
{
    private readonly List<(IFile File, long Offset, byte[] Data)> _buffered = [];

    public override IReadOnlyList<Rule> DetectedBy => [Rule.AcknowledgedWritesAreOnDisk];

    public override IReadOnlyList<FaultKind> Faults => [FaultKind.Kill];

    public override void OnWrite(IFile file, long offset, ReadOnlySpan<byte> data)
    {
        if (WalFile.Is(file))
        {
            _buffered.Add((file, offset, data.ToArray()));
        }
        else
        {
            file.Write(offset, data);
        }
    }

    public override void OnSync(SimulatedDisk disk, IFile file, int writtenBytes)
    {
        foreach (var (_, offset, data) in _buffered.Where(write => write.File == file))
        {
            file.Write(offset, data);
        }

        _buffered.RemoveAll(write => write.File == file);
        file.Sync();
    }
}

/// <summary>Never syncs the WAL. No member loses power in these runs; only the copies started with --force-new-cluster do.</summary>
internal sealed class NoSync : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.AcknowledgedWritesAreOnDisk];

    public override IReadOnlyList<FaultKind> Faults => [FaultKind.BackUp];

    public override void OnSync(SimulatedDisk disk, IFile file, int writtenBytes)
    {
        if (!WalFile.Is(file))
        {
            file.Sync();
        }
    }
}

/// <summary>Identifies WAL segment files.</summary>
internal static class WalFile
{
    public static bool Is(IFile file) => file.Path.EndsWith(".wal", StringComparison.Ordinal);
}
