using System.Runtime.InteropServices;
using System.Text;
using Netcd.Platform;
using Netcd.Raft;
using Netcd.Server.Lifecycle;

namespace Netcd.Configuration;

/// <summary>The version of netcd, and the etcd version that it is compatible with.</summary>
internal static class VersionText
{
    /// <summary>The etcd release that is reported to clients.</summary>
    public static string EtcdVersion => (ReleaseStamp.Read() ?? ReportedVersion.Etcd3).ForClients.ToString();

    public static BuildInfo Build { get; } = BuildInfo.Of(typeof(VersionText).Assembly);

    /// <summary>The version of netcd, such as "1.2.3".</summary>
    public static string Version => Build.Version;

    /// <summary>The source commit, if it was known at build time.</summary>
    public static string Commit => Build.Commit;

    public static IReadOnlyList<string> Lines =>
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
            var name = InvokedAs();
            IEnumerable<string> lines = ReleaseStamp.Read() switch
            {
                null when name.StartsWith("etcd", StringComparison.Ordinal) => [Lines[1], Lines[0], .. Lines.Skip(2)],

                // A search for "etcd Version" would find netcd's line too.
                not null when !name.StartsWith("netcd", StringComparison.Ordinal) =>
                    [Lines[1], $"Git SHA: {Commit} (netcd {Version})", .. Lines.Skip(2)],
                _ => Lines,
            };
            return string.Concat(lines.Select(line => line + "\n"));
        }
    }

    private static string InvokedAs()
    {
        // The runtime resolves a link, and the kernel's command line does not.
        var program = SystemProcess.Current.ReadCommandLine() is { } line
            ? Encoding.UTF8.GetString(line).Split('\0')[0]
            : Environment.ProcessPath;
        return Path.GetFileName(program) ?? "";
    }
}
