using System.Diagnostics;

namespace Netcd.TestKit.Processes;

/// <summary>A folder with <c>etcd</c> and <c>etcdctl</c> of any release from 3.4 on, and from 3.5 on with <c>etcdutl</c>.</summary>
public sealed class EtcdRelease
{
    private readonly string _folder;

    /// <exception cref="FileNotFoundException">The folder has no etcd.</exception>
    public EtcdRelease(string folder)
    {
        _folder = Path.GetFullPath(folder);
        using var process = Process.Start(new ProcessStartInfo(Tool("etcd"), "--version") { RedirectStandardOutput = true })!;
        Version = Version.Parse(process.StandardOutput.ReadToEnd().Split()[2].Split('-')[0]);
        Server = Version.Minor == 4
            ? ServerProgram.Etcd with { Path = Tool("etcd") }
            : new ServerProgram($"etcd {Version}", Tool("etcd"), ServesV2 ? ["--enable-v2"] : []);
    }

    public Version Version { get; }

    public bool ServesV2 => Version.Minor < 6;

    public ServerProgram Server { get; }

    /// <summary>Returns the release that <c>eng/tools/etcd35.sh</c> unpacks.</summary>
    public static EtcdRelease Debian35() => new(Path.GetDirectoryName(ServerProgram.Etcd35Tool("etcd"))!); // A file has a folder.

    /// <summary>Returns the release whose folder an environment variable names, or null.</summary>
    public static EtcdRelease? FromVariable(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } folder ? new EtcdRelease(folder) : null;

    /// <exception cref="FileNotFoundException">The folder lacks it.</exception>
    public string Tool(string name) => Path.Combine(_folder, name) is var path && File.Exists(path)
        ? path
        : throw new FileNotFoundException($"There is no {path}: name the folder of a whole etcd release.", path);
}
