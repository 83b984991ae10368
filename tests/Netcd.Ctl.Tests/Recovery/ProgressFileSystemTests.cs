using System.Reflection;
using Netcd.Ctl.Tests.Terminals;
using Netcd.Ctl.Tools.Recovery;
using Netcd.Disk.Files;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Recovery;

public sealed class ProgressFileSystemTests : IDisposable
{
    private const int MiB = 1024 * 1024;

    private readonly TemporaryDirectory _directory = new();
    private readonly ProgressScreen _screen = new(isTerminal: true);
    private readonly IFile _file;

    public ProgressFileSystemTests()
    {
        _file = SourceDirectory.FilesFor(_screen.Console).Open(_directory.Child("db"), FileOpenMode.CreatePrivate);
        _file.SetLength(64 * MiB);
    }

    public void Dispose()
    {
        _file.Dispose();
        _screen.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public void Each_pass_over_a_file_is_counted_alone()
    {
        using var step = _screen.Console.Progress.Begin("verifying");
        _screen.After(seconds: 2);

        Read(fromMiB: 0, toMiB: 32);
        Assert.Equal("[verifying (db): 34 of 67 MB, 34 MB/s, 1s left]", _screen.After(seconds: 1));

        Read(fromMiB: 32, toMiB: 64);
        Read(fromMiB: 0, toMiB: 64);
        Read(fromMiB: 0, toMiB: 20);
        Assert.Equal("[verifying (db, pass 3): 21 of 67 MB, 21 MB/s, 3s left]", _screen.After(seconds: 1));

        Assert.Equal("[verifying: 7s elapsed]", _screen.After(seconds: 3)); // It does something else now.
    }

    [Fact]
    public void Branches_that_are_read_again_begin_no_pass()
    {
        using var step = _screen.Console.Progress.Begin("writing");
        step.Passes = 2;

        for (var leaf = 63; leaf >= 32; leaf--)
        {
            Read(fromMiB: 0, toMiB: 1);
            Read(leaf, leaf + 1);
        }

        Assert.StartsWith("[writing (pass 1 of 2): 35 of 67 MB, ", _screen.After(seconds: 2), StringComparison.Ordinal);
    }

    [Fact]
    public void No_method_falls_back_to_its_default()
    {
        InterfaceMapping[] maps =
            [typeof(ProgressFileSystem).GetInterfaceMap(typeof(IFileSystem)), _file.GetType().GetInterfaceMap(typeof(IFile))];

        Assert.Empty(maps.SelectMany(static map => map.TargetMethods.Where(method => method.DeclaringType != map.TargetType)));
    }

    private void Read(int fromMiB, int toMiB)
    {
        var buffer = new byte[MiB];
        for (var at = fromMiB; at < toMiB; at++)
        {
            _file.Read((long)at * MiB, buffer);
        }
    }
}
