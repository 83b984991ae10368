using System.Runtime.InteropServices;
using System.Text;
using Netcd.Platform;
using Netcd.Raft;
using Netcd.Server.Lifecycle;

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

    /// <summary>The output of --version. Under the name etcd it begins as etcd's does, since scripts read the first line.</summary>
    public static string All
    {
        get
        {
            IEnumerable<string> lines = IsInvokedAsEtcd() ? [Lines[1], Lines[0], .. Lines.Skip(2)] : Lines;
            return string.Concat(lines.Select(line => line + "\n"));
        }
    }

    private static bool IsInvokedAsEtcd()
    {
        // The runtime resolves a link, and the kernel's command line does not.
        var program = SystemProcess.Current.ReadCommandLine() is { } line
            ? Encoding.UTF8.GetString(line).Split('\0')[0]
            : Environment.ProcessPath;
        return Path.GetFileName(program)?.StartsWith("etcd", StringComparison.Ordinal) == true;
    }
}
