using Netcd.Disk.Backend;
using Netcd.Disk.Files;
using Netcd.Disk.Segments;
using Netcd.Disk.Snapshots;

namespace Netcd.Disk;

/// <summary>Measures the files that startup reads.</summary>
public static class RecoverySize
{
    /// <summary>Returns the length of the newest snapshot with the log after it, and that of <c>db</c>; 0 if they cannot be read.</summary>
    public static (long LoadedBytes, long BackendBytes) Measure(IFileSystem fileSystem, DataDirectoryOptions options)
    {
        var layout = new DirectoryLayout(fileSystem, options);
        try
        {
            var snapshot = fileSystem.List(layout.Snapshots).LastOrDefault(static name => SnapshotName.Parse(name) is not null);
            var index = snapshot is null ? 0 : SnapshotName.Parse(snapshot).GetValueOrDefault().Index;
            var segments = fileSystem.List(layout.Wal).Select(SegmentName.Parse).OfType<SegmentName>().ToList();
            var first = segments.FindLastIndex(segment => segment.Index <= index);
            var logBytes = segments.Skip(first).Sum(segment => LengthOf(layout.Wal, segment.ToString()));
            return ((snapshot is null ? 0 : LengthOf(layout.Snapshots, snapshot)) + logBytes, LengthOf(layout.Snapshots, BackendFile.Name));
        }
        catch (IOException)
        {
            return default;
        }

        long LengthOf(string directory, string name)
        {
            var path = Path.Combine(directory, name);
            if (!fileSystem.FileExists(path))
            {
                return 0;
            }

            using var file = fileSystem.Open(path, FileOpenMode.Observe);
            return file.Length;
        }
    }
}
