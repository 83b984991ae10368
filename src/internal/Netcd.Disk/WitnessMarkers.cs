using Netcd.Disk.Files;
using Netcd.Raft;

namespace Netcd.Disk;

/// <summary>Records which peers have reported that an empty member has run before. Every change is durable on return.</summary>
/// <remarks>The empty files lie beside <c>member/</c>, since installers take that folder for a sign of data.</remarks>
public sealed class WitnessMarkers(IFileSystem fileSystem, string dataDirectory)
{
    public const string Prefix = "known-to-";

    public static bool IsMarker(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);

    public bool Contains(ClusterId cluster, MemberId peer) => Marker(cluster, peer).IsSet;

    public void Add(ClusterId cluster, MemberId peer) => Marker(cluster, peer).Set(value: true);

    public void Clear()
    {
        foreach (var name in fileSystem.List(dataDirectory).Where(IsMarker))
        {
            new MarkerFile(fileSystem, dataDirectory, name).Set(value: false);
        }
    }

    private MarkerFile Marker(ClusterId cluster, MemberId peer) => new(fileSystem, dataDirectory, $"{Prefix}{peer}-of-{cluster}");
}
