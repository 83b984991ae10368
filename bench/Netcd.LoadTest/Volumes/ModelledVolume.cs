using System.Diagnostics;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Volumes;

/// <summary>A file system on a loop device, whose file a <see cref="VolumeServer"/> serves. It needs root.</summary>
internal sealed class ModelledVolume : IDisposable
{
    private readonly string _mountPoint;
    private readonly string _device;
    private readonly Process _server;

    /// <param name="mountPoint">An empty directory. The volume's own files lie beside it.</param>
    /// <param name="limits">They hold from the start.</param>
    /// <param name="fileSystem"><c>ext4</c> or <c>xfs</c>.</param>
    public ModelledVolume(string mountPoint, VolumeLimits limits, string fileSystem)
    {
        _mountPoint = mountPoint;
        var format = fileSystem == "ext4" ? "-N 10000 -J size=128 -E lazy_itable_init=0,lazy_journal_init=0" : "";
        BenchBinaries.Shell($"truncate -s 64G '{Image}' && touch '{Served}' && mkfs.{fileSystem} -q {format} '{Image}'");
        string[] command = [.. BenchBinaries.Self, VolumeServer.ChildCommand, Image, Served, $"{limits}"];
        _server = Process.Start(new ProcessStartInfo("nice", ["-n", "-20", .. command]) // A disk does not wait for the processor.
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        _ = _server.StandardOutput.ReadLine() ?? throw new InvalidOperationException("--volume needs root, FUSE and loop devices.");
        _device = BenchBinaries.Shell($"losetup --find --show --direct-io=on '{Served}'").Trim();
        var queue = $"/sys/block/{Path.GetFileName(_device)}/queue";
        BenchBinaries.Shell($"echo 256 >{queue}/max_sectors_kb && echo 64 >{queue}/nr_requests && echo 128 >{queue}/read_ahead_kb");
        BenchBinaries.Shell($"mount {_device} '{mountPoint}' && ln -s '{mountPoint}.log' '{mountPoint}/log'"); // Logs go elsewhere.
    }

    private string Image => $"{_mountPoint}.image";

    private string Served => $"{_mountPoint}.served";

    /// <summary>Syncs the file system, and then lifts or restores the limits.</summary>
    public void SetLimited(bool isLimited)
    {
        BenchBinaries.Shell($"sync -f '{_mountPoint}'");
        _server.StandardInput.WriteLine(isLimited);
    }

    /// <summary>Empties its page cache, as a reboot does. No process may have a file of it open.</summary>
    public void Remount() => BenchBinaries.Shell($"umount '{_mountPoint}' && mount {_device} '{_mountPoint}'");

    public void Dispose()
    {
        _server.StandardInput.WriteLine(false);
        BenchBinaries.Shell($"umount '{_mountPoint}' && losetup -d {_device} && umount --lazy '{Served}'");
        _server.WaitForExit();
        _server.Dispose();
    }
}
