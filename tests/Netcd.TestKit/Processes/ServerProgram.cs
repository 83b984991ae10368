using System.Reflection;

namespace Netcd.TestKit.Processes;

/// <summary>
/// A server with etcd's command line: the path of its executable and the arguments that it needs besides the common flags.
/// </summary>
public sealed record ServerProgram(string Name, string Path, IReadOnlyList<string> Arguments)
{
    private static readonly string[] WithV2 = ["--enable-v2"];

    public bool IsEtcd => Name.StartsWith("etcd", StringComparison.Ordinal);

    /// <summary>Debian's etcd 3.4.23 with its v2 API enabled.</summary>
    public static ServerProgram Etcd => new("etcd", Installed.Find("etcd"), WithV2);

    /// <summary>etcd 3.5 with its v2 API enabled.</summary>
    /// <inheritdoc cref="Etcd35Tool" path="/exception"/>
    public static ServerProgram Etcd35 => new("etcd 3.5", Etcd35Tool("etcd"), WithV2);

    /// <summary>Returns the release of <see cref="Etcd35"/>, which depends on what Debian has.</summary>
    public static async Task<Version> ReadEtcd35ReleaseAsync() =>
        Version.Parse((await ChildProcess.RunAsync(Etcd35.Path, ["--version"], new Dictionary<string, string>())).Output.Split()[2]);

    /// <summary>Whether <see cref="Etcd35"/> has all permission checks of 3.5.30. Debian's stable suite has an older one.</summary>
    public static async Task<bool> IsEtcd35StrictAsync() => await ReadEtcd35ReleaseAsync() >= new Version(3, 5, 30);

    /// <summary>
    /// The release binary built by <c>eng/package.sh</c>, as named by NETCD_PROGRAM. All process tests then run against it. Null: they
    /// run the binary that was built with them.
    /// </summary>
    public static string? Shipped { get; } = Environment.GetEnvironmentVariable("NETCD_PROGRAM") is { Length: > 0 } path
        ? System.IO.Path.GetFullPath(path)
        : null;

    /// <summary>Returns the netcd under test: the release binary if set, otherwise the one built with <paramref name="tests"/>.</summary>
    public static ServerProgram Netcd(Assembly tests) => new("netcd", Shipped ?? PathIn(tests, "NetcdProgram"), Arguments: []);

    /// <summary>Returns the path of the netcdctl under test: NETCDCTL_PROGRAM, or the one built with <paramref name="tests"/>.</summary>
    public static string Netcdctl(Assembly tests) => Environment.GetEnvironmentVariable("NETCDCTL_PROGRAM") is { Length: > 0 } path
        ? System.IO.Path.GetFullPath(path)
        : PathIn(tests, "NetcdctlProgram");

    /// <summary>Returns the path of <c>etcd</c>, <c>etcdctl</c> or <c>etcdutl</c> of version 3.5.</summary>
    /// <exception cref="FileNotFoundException"><c>eng/tools/etcd35.sh</c> has not run.</exception>
    public static string Etcd35Tool(string name)
    {
        Installed.ThrowIfOnlySdk(name);
        var path = InRepository($"artifacts/etcd-3.5/{name}");
        return File.Exists(path) ? path : throw new FileNotFoundException($"There is no {path}: run eng/tools/etcd35.sh.", path);
    }

    public static string InRepository(string path) => System.IO.Path.Combine(PathIn(typeof(ServerProgram).Assembly, "Repository"), path);

    private static string PathIn(Assembly assembly, string key) => System.IO.Path.GetFullPath(
        assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(data => data.Key == key).Value
        ?? throw new InvalidOperationException($"The project gave no path for {key}."));
}
