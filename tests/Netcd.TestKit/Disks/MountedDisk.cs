using System.ComponentModel;
using System.Runtime.InteropServices;
using Netcd.TestKit.Processes;

namespace Netcd.TestKit.Disks;

/// <summary>A file system of its own, which a test can fill. On a loop device, it can also lose power. Mounting needs root.</summary>
public sealed class MountedDisk : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly string _fileSystem;
    private readonly int _megabytes;

    /// <param name="megabytes">Its size.</param>
    /// <param name="fileSystem"><c>tmpfs</c>; or <c>ext4</c> or <c>xfs</c>, on a loop device.</param>
    public MountedDisk(int megabytes, string fileSystem = "tmpfs")
    {
        Assert.True(Environment.IsPrivilegedProcess, "This test mounts a file system: run it as root.");
        (_megabytes, _fileSystem) = (megabytes, fileSystem);
        Directory.CreateDirectory(MountPoint);
        if (fileSystem != "tmpfs")
        {
            ChildProcess.Succeed(Installed.Find("truncate"), $"--size={megabytes}M", Image);
            ChildProcess.Succeed(Installed.Find($"mkfs.{fileSystem}"), ["-q", .. fileSystem == "ext4" ? Ext4Format : [], Image]);
        }

        Mount();
    }

    private static string[] Ext4Format => ["-b", "4096", "-m", "0"];

    private string MountPoint => _directory.Child("disk");

    private string Image => _directory.Child("image");

    public string Child(string name) => Path.Combine(MountPoint, name);

    /// <summary>Occupies space until <see cref="Free"/> is called.</summary>
    public void Occupy(int megabytes) => Allocate(megabytes * 1024L * 1024);

    /// <summary>Occupies all remaining space but some bytes until <see cref="Free"/> is called.</summary>
    public void Fill(long freeBytes = 0)
    {
        for (var bytes = 1L << 30; bytes >= 4096; bytes /= 2)
        {
            try
            {
                while (new DriveInfo(MountPoint).AvailableFreeSpace - freeBytes >= bytes)
                {
                    Allocate(bytes);
                }
            }
            catch (IOException)
            {
                // A member or the file system itself took some of the space.
            }
        }
    }

    public void Free() => Array.ForEach(Directory.GetFiles(MountPoint, "ballast-*"), File.Delete);

    /// <summary>Drops all that is not synced, and mounts the disk again. No process may have a file of it open.</summary>
    public void CutPower()
    {
        const uint Shutdown = 0x8004587D, WithoutFlush = 2; // FS_IOC_SHUTDOWN, as xfstests uses it.
        using (var file = File.OpenHandle(Child("power"), FileMode.Create, FileAccess.Write))
        {
            var flags = WithoutFlush;
            if (Control((int)file.DangerousGetHandle(), Shutdown, ref flags) != 0)
            {
                throw new Win32Exception(Marshal.GetLastPInvokeError(), $"{_fileSystem} cannot lose power; ask for ext4 or xfs.");
            }
        }

        // A mount namespace of another test may keep the dead file system, and a mount of the same image would get that.
        const string Script = "umount --lazy \"$0\" && cp --sparse=always \"$1\" \"$1.new\" && mv \"$1.new\" \"$1\"";
        ChildProcess.Succeed("/bin/sh", "-c", Script, MountPoint, Image);
        Mount();
    }

    public void Dispose()
    {
        ChildProcess.Succeed(Installed.Find("umount"), "--lazy", MountPoint);
        _directory.Dispose();
    }

    private void Allocate(long bytes) =>
        File.OpenHandle(Child($"ballast-{Guid.NewGuid()}"), FileMode.CreateNew, FileAccess.Write, preallocationSize: bytes).Dispose();

    /// <remarks>With these options, ext4 saves nothing that a program has not synced.</remarks>
    private void Mount() => ChildProcess.Succeed(
        Installed.Find("mount"), "-t", _fileSystem, "-o",
        _fileSystem switch { "tmpfs" => $"size={_megabytes}m", "ext4" => "loop,noauto_da_alloc,commit=600", _ => "loop" },
        Image, MountPoint);

    [DllImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int Control(int file, nuint request, ref uint flags);
}
