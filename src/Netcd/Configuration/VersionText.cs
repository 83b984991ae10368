using System.Runtime.InteropServices;
using Netcd.Platform;
using Netcd.Raft;
using Netcd.Server;

namespace Netcd.Configuration;

/// <summary>The version of netcd, and the etcd version that it is compatible with.</summary>
internal static class VersionText
{
    /// <summary>The etcd release that clients are told.</summary>
    public static string EtcdVersion { get; } = AnnouncedVersion.Etcd3.ForClients.ToString();

    public static BuildInfo Build { get; } = BuildInfo.Of(typeof(VersionText).Assembly);

    /// <summary>The version of netcd, such as "0.1.0".</summary>
    public static string Version => Build.Version;

    /// <summary>The source commit, if it was known at build time.</summary>
    public static string Commit => Build.Commit;

    public static IReadOnlyList<string> Lines { get; } =
    [
        $"netcd Version: {Version} (commit {Commit})",
        $"etcd Version: {EtcdVersion}",
        $".NET Version: {Environment.Version}",
        $".NET OS/Arch: {SystemProcess.Current.SystemName}/{RuntimeInformation.ProcessArchitecture.ToString().ToLowerInvariant()}",
    ];

    /// <summary>The output of --version.</summary>
    public static string All => string.Concat(Lines.Select(line => line + "\n"));
}
