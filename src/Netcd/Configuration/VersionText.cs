using System.Runtime.InteropServices;
using Netcd.Raft;
using Netcd.Server;

namespace Netcd.Configuration;

/// <summary>Which netcd this is and which etcd it stands in for.</summary>
internal static class VersionText
{
    /// <summary>The release of etcd whose answers and files netcd gives in its 3.4 dialect.</summary>
    public static string EtcdVersion { get; } = AnnouncedVersion.Etcd3.Server.ToString();

    public static BuildInfo Build { get; } = BuildInfo.Of(typeof(VersionText).Assembly);

    /// <summary>The version of netcd, such as "0.1.0".</summary>
    public static string Version => Build.Version;

    /// <summary>The commit that was built, if the build knew it.</summary>
    public static string Commit => Build.Commit;

    public static IReadOnlyList<string> Lines { get; } =
    [
        $"netcd Version: {Version} (commit {Commit})",
        $"etcd Version: {EtcdVersion}",
        $".NET Version: {Environment.Version}",
        $".NET OS/Arch: {(OperatingSystem.IsLinux() ? "linux" : "other")}/" +
            $"{RuntimeInformation.ProcessArchitecture.ToString().ToLowerInvariant()}",
    ];

    /// <summary>What --version prints.</summary>
    public static string All => string.Concat(Lines.Select(line => line + "\n"));
}
