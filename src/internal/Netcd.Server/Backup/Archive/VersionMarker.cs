namespace Netcd.Server.Backup.Archive;

/// <summary>An object among the bases that is no base. netcd 0.3.0 to 0.9.0 stored one for each timeline.</summary>
internal static class VersionMarker
{
    public static bool Is(BaseName name) =>
        name == new BaseName(new ChainName(Cluster: 0, name.Chain.History, StartMs: long.MaxValue), Index: 0, TakenMs: 0);
}
