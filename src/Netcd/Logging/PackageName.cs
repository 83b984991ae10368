namespace Netcd.Logging;

/// <summary>
/// Maps logger categories to etcd's package names, so that log filters and --log-package-levels written for etcd keep working.
/// </summary>
internal static class PackageName
{
    // Longer prefixes come first.
    private static readonly (string Category, string Package)[] Packages =
    [
        ("Netcd.Disk.Wal", "wal"),
        ("Netcd.Disk.Snapshots", "snap"),
        ("Netcd.Disk", "fileutil"),
        ("Netcd.Server.Membership", "membership"),
        ("Netcd.Server", "etcdserver"),
        ("Netcd.Transport", "rafthttp"),
        ("Netcd.Raft", "raft"),
        ("Netcd.Transport", "rafthttp"),
        ("Netcd.Store.V2", "store"),
        ("Netcd.Api", "etcdhttp"),
        ("Netcd.Http", "etcdhttp"),
        ("Netcd.Gateway", "tcpproxy"),
        ("Netcd.Proxying", "httpproxy"),
        ("Netcd", "etcdmain"),
        ("Microsoft.AspNetCore", "kestrel"),
    ];

    /// <summary>Returns the package of a logger category. An unknown category is returned unchanged.</summary>
    public static string Of(string category)
    {
        foreach (var (prefix, package) in Packages)
        {
            if (category.StartsWith(prefix, StringComparison.Ordinal)
                && (category.Length == prefix.Length || category[prefix.Length] == '.'))
            {
                return package;
            }
        }

        return category;
    }
}
