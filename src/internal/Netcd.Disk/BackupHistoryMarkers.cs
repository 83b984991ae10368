using Netcd.Disk.Files;

namespace Netcd.Disk;

/// <summary>Records which histories of a continuous backup are this cluster's, as empty files such as <c>backup-5e1f03a7</c>.</summary>
/// <remarks>Thread-safe. Every change is durable on return.</remarks>
public sealed class BackupHistoryMarkers
{
    private const string Prefix = "backup-";

    private readonly IFileSystem _fileSystem;
    private readonly string _directory;

    internal BackupHistoryMarkers(IFileSystem fileSystem, string directory) => (_fileSystem, _directory) = (fileSystem, directory);

    public bool Contains(string history) => Marker(Prefix + history).IsSet;

    public void Set(string history, bool isOwn) => Marker(Prefix + history).Set(isOwn);

    public void Clear()
    {
        foreach (var name in _fileSystem.List(_directory).Where(static name => name.StartsWith(Prefix, StringComparison.Ordinal)))
        {
            Marker(name).Set(value: false);
        }
    }

    private MarkerFile Marker(string name) => new(_fileSystem, _directory, name);
}
