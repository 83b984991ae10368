namespace Netcd.Ctl.Tools.Certificates;

/// <summary>All that a member's certificates and settings are made from.</summary>
internal sealed record PlannedMember(string Name, IReadOnlyList<HttpsUrl> PeerUrls, IReadOnlyList<HttpsUrl> ClientUrls)
{
    /// <summary>The names of <c>--hosts</c>.</summary>
    public required IReadOnlyList<HostName> ExtraHosts { get; init; }

    /// <summary>The names of <c>--peer-hosts</c>.</summary>
    public required IReadOnlyList<HostName> ExtraPeerHosts { get; init; }

    /// <summary>The absolute path of its folder on its machine.</summary>
    public required string InstallPath { get; init; }

    /// <summary>The absolute path of its data directory on its machine.</summary>
    public required string DataPath { get; init; }

    public IEnumerable<HostName> ServerHosts => [.. ClientUrls.Select(url => url.Host), .. ExtraHosts, .. HostName.Loopback];

    /// <summary>A peer's certificate must have the address that it connects from, which on one machine is 127.0.0.1.</summary>
    public IEnumerable<HostName> PeerHosts => [.. PeerUrls.Select(url => url.Host), .. ExtraPeerHosts, .. HostName.Loopback];

    /// <summary>Joins paths for the member's system, which may be another than this one.</summary>
    public static string JoinPath(string parent, string name) =>
        $"{parent.TrimEnd('/', '\\')}{(parent.StartsWith('/') ? '/' : '\\')}{name}";

    public string PathOf(string file) => JoinPath(InstallPath, file);
}
