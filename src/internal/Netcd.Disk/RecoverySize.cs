using Netcd.Disk.Backend;
using Netcd.Disk.Files;
using Netcd.Disk.Segments;
using Netcd.Disk.Snapshots;

namespace Netcd.Disk;

/// <summary>Measures the files that startup loads into memory: the <c>db</c>, the newest snapshot and the log after it.</summary>
public static class RecoverySize
{
    /// <summary>Returns their length in bytes, or 0 if they cannot be read.</summary>
    public static long Measure(IFileSystem fileSystem, DataDirectoryOptions options)
    {
        var layout = new DirectoryLayout(fileSystem, options);
        try
        {
            var snapshot = fileSystem.List(layout.Snapshots).LastOrDefault(static name => SnapshotName.Parse(name) is not null);
            var index = snapshot is null ? 0 : SnapshotName.Parse(snapshot).GetValueOrDefault().Index;
            var segments = fileSystem.List(layout.Wal).Select(SegmentName.Parse).OfType<SegmentName>().ToList();
            var first = segments.FindLastIndex(segment => segment.Index <= index);
            return LengthOf(layout.Snapshots, BackendFile.Name)
                + (snapshot is null ? 0 : LengthOf(layout.Snapshots, snapshot))
                + segments.Skip(first).Sum(segment => LengthOf(layout.Wal, segment.ToString()));
        }
        catch (IOException)
        {
            return 0;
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
