using System.Globalization;
using Netcd.Disk.Files;

namespace Netcd.Disk;

/// <summary>
/// Records from which log index on a member has shared its log with which etcd release, as empty files such as <c>etcd-17-3.4.23</c>.
/// </summary>
public sealed class EtcdReleaseMarkers
{
    private const string Prefix = "etcd";
    private const string ChangesPrefix = "member-changes-by-release-";
    private const string EmptyKeysPrefix = "empty-keys-ignored-";
    private const string GoSortPrefix = "permissions-sorted-like-go-";

    private readonly IFileSystem _fileSystem;
    private readonly string _directory;

    internal EtcdReleaseMarkers(IFileSystem fileSystem, string directory) => (_fileSystem, _directory) = (fileSystem, directory);

    /// <summary>Whether every member has been seen as a netcd since an etcd was last seen. Setting it is durable on return.</summary>
    public bool HaveLeft
    {
        get => LeftMarker.IsSet;
        set => LeftMarker.Set(value);
    }

    private MarkerFile LeftMarker => new(_fileSystem, _directory, "etcds-left");

    /// <summary>Reads all markers, ordered by index.</summary>
    public IReadOnlyList<(ulong From, Version Release)> Read()
    {
        var found = new List<(ulong From, Version Release)>();
        foreach (var name in _fileSystem.List(_directory))
        {
            if (name.Split('-') is [Prefix, var index, var version]
                && ulong.TryParse(index, NumberStyles.None, CultureInfo.InvariantCulture, out var from)
                && Version.TryParse(version, out var release))
            {
                found.Add((from, release));
            }
        }

        found.Sort();
        return found;
    }

    /// <summary>Reads the index from which membership changes follow the release too; null if none do.</summary>
    public ulong? ReadChangesFrom() => ReadIndex(ChangesPrefix);

    /// <summary>Records the index from which membership changes follow the release too. Durable on return.</summary>
    public void SetChangesFrom(ulong from) => SetIndex(ChangesPrefix, from);

    /// <summary>Reads the index from which a permission with an empty key allows nothing when an entry is applied, or null.</summary>
    public ulong? ReadEmptyKeysIgnoredFrom() => ReadIndex(EmptyKeysPrefix);

    /// <summary>Records that index. Durable on return.</summary>
    public void SetEmptyKeysIgnoredFrom(ulong from) => SetIndex(EmptyKeysPrefix, from);

    /// <summary>Reads the index from which a grant that names no rules sorts a role's permissions as etcd does, or null.</summary>
    public ulong? ReadGoSortFrom() => ReadIndex(GoSortPrefix);

    /// <summary>Records that index. Durable on return.</summary>
    public void SetGoSortFrom(ulong from) => SetIndex(GoSortPrefix, from);

    /// <summary>Adds a marker, and removes those that it supersedes. Durable on return.</summary>
    public void Add(ulong from, Version release)
    {
        foreach (var later in Read().Where(marker => marker.From >= from))
        {
            Marker(later.From, later.Release).Set(value: false);
        }

        Marker(from, release).Set(value: true);
    }

    private ulong? ReadIndex(string prefix) => _fileSystem.List(_directory)
        .Select(name => name.StartsWith(prefix, StringComparison.Ordinal)
            && ulong.TryParse(name[prefix.Length..], NumberStyles.None, CultureInfo.InvariantCulture, out var from)
                ? from
                : (ulong?)null)
        .Min();

    private void SetIndex(string prefix, ulong from) =>
        new MarkerFile(_fileSystem, _directory, string.Create(CultureInfo.InvariantCulture, $"{prefix}{from}")).Set(value: true);

    private MarkerFile Marker(ulong from, Version release) =>
        new(_fileSystem, _directory, string.Create(CultureInfo.InvariantCulture, $"{Prefix}-{from}-{release}"));
}
