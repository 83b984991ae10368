using System.Globalization;
using Netcd.Disk.Files;

namespace Netcd.Disk;

/// <summary>Records which histories of a continuous backup are this cluster's, as empty files such as <c>backup-5e1f03a7</c>.</summary>
/// <remarks>Thread-safe. Every change is durable on return.</remarks>
public sealed class BackupHistoryMarkers
{
    private const string Prefix = "backup-";
    private const string ForcedPrefix = "backup-after-";

    private readonly IFileSystem _fileSystem;
    private readonly string _directory;

    public BackupHistoryMarkers(IFileSystem fileSystem, DataDirectoryOptions directory)
        : this(fileSystem, new DirectoryLayout(fileSystem, directory).Member)
    {
    }

    internal BackupHistoryMarkers(IFileSystem fileSystem, string directory) => (_fileSystem, _directory) = (fileSystem, directory);

    public bool Contains(string history) => Marker(Prefix + history).IsSet;

    public IReadOnlyList<string> ListOwn() => [.. List(Prefix).Except(List(ForcedPrefix)).Select(static name => name[Prefix.Length..])];

    public void Set(string history, bool isOwn) => Marker(Prefix + history).Set(isOwn);

    /// <summary>Forgets all histories, and records the last entry that another cluster may have too.</summary>
    public void StartAfter(ulong forcedIndex)
    {
        var forced = $"{ForcedPrefix}{forcedIndex:x16}";
        Marker(forced).Set(value: true);
        foreach (var name in List(Prefix).Where(name => name != forced))
        {
            Marker(name).Set(value: false);
        }
    }

    /// <summary>Returns the index of <see cref="StartAfter"/>; 0 if there is none.</summary>
    public ulong ReadForcedIndex() => List(ForcedPrefix).Select(static name =>
        ulong.TryParse(name.AsSpan(ForcedPrefix.Length), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var index)
            ? index
            : 0).DefaultIfEmpty().Max();

    private IEnumerable<string> List(string prefix) =>
        _fileSystem.List(_directory).Where(name => name.StartsWith(prefix, StringComparison.Ordinal));

    private MarkerFile Marker(string name) => new(_fileSystem, _directory, name);
}
