using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Netcd.Disk.Files;
using Netcd.TestKit.Processes;

namespace Netcd.Disk.Tests.Files;

public sealed class DirectoryLockTests
{
    [Fact]
    public void A_lock_ends_although_a_starting_child_still_has_its_descriptor()
    {
        using var directory = new TemporaryDirectory();
        var files = new PhysicalFileSystem();
        var held = files.TryLockDirectory(directory.Path);
        Assert.Null(files.TryLockDirectory(directory.Path));
        var link = Directory.EnumerateFileSystemEntries("/proc/self/fd").Single(entry => TargetOf(entry) == directory.Path);
        using var inherited = new SafeFileHandle(Dup(int.Parse(Path.GetFileName(link), CultureInfo.InvariantCulture)), ownsHandle: true);

        held!.Dispose();

        using var next = files.TryLockDirectory(directory.Path);
        Assert.NotNull(next);
    }

    private static string? TargetOf(string link)
    {
        try
        {
            return new FileInfo(link).LinkTarget;
        }
        catch (IOException)
        {
            return null; // Another test has just closed it.
        }
    }

    [DllImport("libc", EntryPoint = "dup")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int Dup(int descriptor);
}
