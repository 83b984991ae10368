using System.Text;
using Netcd.Disk.Backend;
using Netcd.Disk.Files;

namespace Netcd.Disk;

/// <summary>Distinguishes a WAL's own disk that came back empty from one that is not mounted.</summary>
internal sealed class WalDisk(IFileSystem fileSystem, DataDirectoryOptions options, DirectoryLayout layout)
{
    private const int PathBytesMax = 2 * 4096;

    private readonly string _recordPath = Path.Combine(layout.Member, "wal-mount");

    /// <summary>Whether --wal-dir is on a disk of its own, mounted where it was at the last start that has recorded it.</summary>
    /// <remarks>Without a record, as after an upgrade, the disk must hold nothing else.</remarks>
    public bool IsMounted => FindOwnMount() is { } mount && (ReadRecord() is { } record ? record == RecordOf(mount) : IsBlank(mount));

    /// <summary>Call it while the WAL is there. Otherwise a disk around a missing mount, such as /var, would pass for the WAL's.</summary>
    public void Record()
    {
        try
        {
            if (FindOwnMount() is { } mount && RecordOf(mount) != ReadRecord())
            {
                AtomicFile.Replace(fileSystem, _recordPath, file => file.Write(offset: 0, Encoding.UTF8.GetBytes(RecordOf(mount))));
            }
        }
        catch (DiskFailedException)
        {
            // A full disk must not fail the start. The next one tries again.
        }
    }

    private string RecordOf(string mount) => $"{mount}\n{options.WalPath}";

    private bool IsBlank(string mount) => fileSystem.List(mount).All(
        name => name == "lost+found" || $"/{options.WalPath}/".Contains($"/{name}/", StringComparison.Ordinal));

    private string? FindOwnMount() =>
        options.WalPath is { } wal && fileSystem.ListMountPoints(wal) is [.., var mount]
        && !fileSystem.ListMountPoints(options.Path).Contains(mount)
            ? mount
            : null;

    private string? ReadRecord()
    {
        using var file = fileSystem.FileExists(_recordPath) ? fileSystem.Open(_recordPath, FileOpenMode.Observe) : null;
        var bytes = new byte[PathBytesMax];
        return file is null ? null : Encoding.UTF8.GetString(bytes, index: 0, file.Read(offset: 0, bytes));
    }
}
