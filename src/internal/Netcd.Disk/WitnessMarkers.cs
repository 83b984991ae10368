using Netcd.Disk.Files;
using Netcd.Raft;

namespace Netcd.Disk;

/// <summary>Records which peers have reported that an empty member has run before. Every change is durable on return.</summary>
/// <remarks>
/// The names are in the directory's label, since etcdutl restores only into an empty directory. Where there are no labels, they are empty
/// files. Those lie beside <c>member/</c>, since installers take that folder for a sign of data.
/// </remarks>
public sealed class WitnessMarkers(IFileSystem fileSystem, string dataDirectory)
{
    private const string Prefix = "known-to-";

    public static bool IsMarker(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);

    public bool Contains(ClusterId cluster, MemberId peer) => fileSystem.DirectoryExists(dataDirectory)
        && fileSystem.ReadLabel(dataDirectory).Split(' ').Concat(fileSystem.List(dataDirectory)).Contains(NameOf(cluster, peer));

    public void Add(ClusterId cluster, MemberId peer)
    {
        if (!Contains(cluster, peer) && !TrySetLabel($"{fileSystem.ReadLabel(dataDirectory)} {NameOf(cluster, peer)}".TrimStart()))
        {
            new MarkerFile(fileSystem, dataDirectory, NameOf(cluster, peer)).Set(value: true);
        }
    }

    public void Clear()
    {
        if (fileSystem.ReadLabel(dataDirectory) is not "")
        {
            TrySetLabel("");
        }

        foreach (var name in fileSystem.List(dataDirectory).Where(IsMarker))
        {
            new MarkerFile(fileSystem, dataDirectory, name).Set(value: false);
        }
    }

    private static string NameOf(ClusterId cluster, MemberId peer) => $"{Prefix}{peer}-of-{cluster}";

    private bool TrySetLabel(string text)
    {
        var isSet = fileSystem.TrySetLabel(dataDirectory, text);
        fileSystem.SyncDirectory(dataDirectory);
        return isSet;
    }
}
