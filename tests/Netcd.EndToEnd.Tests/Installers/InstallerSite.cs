using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Installers;

/// <summary>What an installer has: a drop-in package for etcd, a CA, and nodes.</summary>
/// <param name="version">The package's version: 3.5, 3.6 or 3.7.</param>
internal sealed class InstallerSite(string version) : IDisposable
{
    private readonly List<InstallerNode> _nodes = [];

    public EtcdPackage Package { get; } = new(typeof(InstallerSite).Assembly, version);

    public CertificateFolder Files { get; } = new();

    /// <summary>Whether clients and peers use mutual TLS.</summary>
    public bool HasTls { get; init; } = true;

    /// <summary>Whether members have <c>--listen-client-http-urls</c>.</summary>
    public bool HasHttpPort { get; init; }

    public static string InitialCluster(IEnumerable<InstallerNode> nodes) =>
        string.Join(',', nodes.Select(static node => $"{node.Name}={node.PeerUrl}"));

    public InstallerNode AddNode(string name)
    {
        _nodes.Add(new InstallerNode(this, name));
        return _nodes[^1];
    }

    /// <summary>Runs the package's etcdctl, with its settings in variables. Its timeouts allow for a busy machine.</summary>
    public Task<ChildProcess.ExitResult> TryEtcdctlAsync(IEnumerable<InstallerNode> endpoints, params string[] arguments) =>
        ChildProcess.RunAsync(Package.Etcdctl, arguments, new Dictionary<string, string>
        {
            ["ETCDCTL_API"] = "3",
            ["ETCDCTL_ENDPOINTS"] = string.Join(',', endpoints.Select(static node => node.ClientUrl)),
            ["ETCDCTL_DIAL_TIMEOUT"] = "15s",
            ["ETCDCTL_COMMAND_TIMEOUT"] = "15s",
            ["ETCDCTL_CACERT"] = Files.Authority.File,
            ["ETCDCTL_CERT"] = Files.Good.CertFile,
            ["ETCDCTL_KEY"] = Files.Good.KeyFile,
        });

    /// <summary>Runs a command that must succeed, and returns its output.</summary>
    public async Task<string> EtcdctlAsync(IEnumerable<InstallerNode> endpoints, params string[] arguments)
    {
        var run = await TryEtcdctlAsync(endpoints, arguments);
        Assert.True(run.Status == 0, run.Output + run.Errors);
        return run.Output;
    }

    public void Dispose()
    {
        _nodes.ForEach(static node => node.Dispose());
        Package.Dispose();
        Files.Dispose();
    }
}
