using System.Reflection;

namespace Netcd.TestKit.Processes;

/// <summary>
/// A server with etcd's command line: the path of its executable and the arguments that it needs besides the common flags.
/// </summary>
public sealed record ServerProgram(string Name, string Path, IReadOnlyList<string> Arguments)
{
    /// <summary>Debian's etcd 3.4.23 with its v2 API enabled.</summary>
    public static ServerProgram Etcd { get; } = new("etcd", "/usr/bin/etcd", ["--enable-v2"]);

    /// <summary>
    /// The release binary built by <c>eng/package.sh</c>, as named by NETCD_PROGRAM. All process tests then run against it. Null: they
    /// run the binary that was built with them.
    /// </summary>
    public static string? Shipped { get; } = Environment.GetEnvironmentVariable("NETCD_PROGRAM") is { Length: > 0 } path
        ? System.IO.Path.GetFullPath(path)
        : null;

    /// <summary>Returns the netcd under test: the release binary if set, otherwise the one built with <paramref name="tests"/>.</summary>
    public static ServerProgram Netcd(Assembly tests)
    {
        var built = tests.GetCustomAttributes<AssemblyMetadataAttribute>().Single(data => data.Key == "NetcdProgram").Value
            ?? throw new InvalidOperationException("NetcdProgram.props gave no path.");
        return new ServerProgram("netcd", Shipped ?? System.IO.Path.GetFullPath(built), Arguments: []);
    }
}
