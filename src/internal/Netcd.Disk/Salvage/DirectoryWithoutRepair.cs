using Netcd.Disk.Files;
using Netcd.Disk.Repair;
using Netcd.Disk.Segments;

namespace Netcd.Disk.Salvage;

/// <summary>A read-only view of a data directory without its unfinished repair, if it has one.</summary>
public sealed class DirectoryWithoutRepair : IFileSystem
{
    private const string DisplacedSuffix = $".unfinished{SegmentSet.BrokenSuffix}";

    private readonly IFileSystem _files;
    private readonly RepairFiles _repairs;
    private readonly RepairNote? _note;
    private readonly Dictionary<string, string> _aside = []; // By the path that each had.
    private readonly List<string> _made = []; // By the repair.

    /// <param name="files">The file system.</param>
    /// <param name="options">The directory.</param>
    /// <param name="keepsFetched">Whether to show the files that the repair has fetched, instead of those that it has set aside.</param>
    internal DirectoryWithoutRepair(IFileSystem files, DataDirectoryOptions options, bool keepsFetched)
    {
        _files = files;
        _repairs = new RepairFiles(files, options);
        _note = _repairs.ReadNote();
        if (_note is null || keepsFetched)
        {
            return;
        }

        var layout = new DirectoryLayout(files, options);
        _aside = _repairs.ListAside().Where(static path => RepairFiles.IsAside(Path.GetFileName(path)))
            .ToDictionary(static path => path[..^RepairFiles.AsideSuffix.Length]);
        var areAllNew = _note.Stage == RepairStage.FetchLog && _aside.Count > 0;
        _made.AddRange(
            from directory in (string[])[layout.Snapshots, layout.Wal]
            from name in files.List(directory)
            let path = Path.Combine(directory, name)
            where _aside.ContainsKey(path) || (areAllNew && (RepairFiles.IsState(name) || RepairFiles.IsSegment(name)))
            select path);
    }

    public bool HasUnfinishedRepair => _note is not null;

    /// <summary>Whether the member has given up its log, and so does not vote.</summary>
    public bool HasDroppedLog => _note is { Stage: not RepairStage.FetchState };

    /// <summary>Makes the directory what this view shows, for a member whose peers are lost. It deletes only the note.</summary>
    /// <exception cref="DataDirectoryException">The directory is in use.</exception>
    public void EndRepair()
    {
        if (_note is null)
        {
            return;
        }

        using var locked = _repairs.Lock();
        _made.ForEach(path => Move(path, path + DisplacedSuffix));
        if (_aside.Count > 0 && _note.Identity is not null)
        {
            _repairs.Write(_note with { Stage = RepairStage.DropLog }); // After a crash, no file in place counts as new.
        }

        _aside.ToList().ForEach(file => Move(file.Value, file.Key));
        _repairs.Finish(_aside.Count > 0 ? RepairStage.DropLog : _note.Stage);
    }

    public IFile Open(string path, FileOpenMode use) => _files.Open(_aside.GetValueOrDefault(path, path), FileOpenMode.Observe);

    public bool FileExists(string path) =>
        _aside.ContainsKey(path) || (path != _repairs.NotePath && !_made.Contains(path) && _files.FileExists(path));

    public bool DirectoryExists(string path) => _files.DirectoryExists(path);

    public IReadOnlyList<string> List(string path) =>
    [
        .. _files.List(path).Where(name => !_made.Contains(Path.Combine(path, name)))
            .Select(name => _aside.ContainsValue(Path.Combine(path, name)) ? name[..^RepairFiles.AsideSuffix.Length] : name)
            .Order(StringComparer.Ordinal),
    ];

    public void CreateDirectory(string path) => throw new NotSupportedException();

    public void Rename(string from, string to) => throw new NotSupportedException();

    public void DeleteFile(string path) => throw new NotSupportedException();

    public IDisposable? TryLockDirectory(string path) => throw new NotSupportedException();

    public void SyncDirectory(string path) => throw new NotSupportedException();

    private void Move(string from, string to)
    {
        _files.Rename(from, to);
        _files.SyncDirectory(Path.GetDirectoryName(to)!); // A file path always has a directory.
    }
}
