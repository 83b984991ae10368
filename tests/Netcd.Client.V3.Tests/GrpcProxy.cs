using Netcd.TestKit.Processes;

namespace Netcd.Client.V3.Tests;

/// <summary>etcd's <c>grpc-proxy</c> in front of a member.</summary>
internal sealed class GrpcProxy : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly string _address = $"127.0.0.1:{FreePorts.Take()}";
    private readonly ChildProcess _process;

    public GrpcProxy(string memberUrl) => _process = ChildProcess.Start(
        ServerProgram.Etcd.Path,
        ["grpc-proxy", "start", $"--endpoints={memberUrl}", $"--listen-addr={_address}", $"--data-dir={_directory.Path}"],
        new Dictionary<string, string>());

    public string Url => $"http://{_address}";

    public void Dispose()
    {
        _process.Dispose();
        _directory.Dispose();
    }
}
