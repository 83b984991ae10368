namespace Netcd.Server.Backup.Archive;

/// <summary>Makes the readers of netcd 0.2.0 refuse a timeline's end. They see no segment of version 2, and would restore less.</summary>
/// <remarks>
/// They take it for the timeline's newest base, and report its version. The writers of 0.2.0 ignore it, since it has no cluster ID. So one
/// of them can still go on during a rolling upgrade.
/// </remarks>
internal static class VersionMarker
{
    private const byte Version = 2;

    public static bool Is(BaseName name) => name == NameOf(name.Chain.History);

    /// <summary>Stores it, unless it exists: a bucket with a retention policy may refuse a second upload.</summary>
    public static void Create(ArchiveStore archive, uint timeline)
    {
        var name = NameOf(timeline).ManifestName;
        if (!archive.Objects.List(ArchiveStore.BaseFolder, after: "").Contains(name)) // It may be too old to be read.
        {
            archive.Objects.TryCreate(name, ObjectSeal.SealVersion(name, Version));
        }
    }

    private static BaseName NameOf(uint timeline) => new(new ChainName(Cluster: 0, timeline, StartMs: long.MaxValue), Index: 0, TakenMs: 0);
}
