using Netcd.Client.V3;
using Netcd.Ctl.Tests.Differential;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.V3;

/// <summary>One netcd for all tests of a class.</summary>
public sealed class V3CtlServer : IAsyncLifetime
{
    private readonly TemporaryDirectory _directory = new();
    private readonly int _port = FreePorts.Take();
    private ServerProcess? _process;

    public V3CtlServer() =>
        Client = new NetcdV3Client(new NetcdV3ClientOptions { Endpoints = [new Uri(Url)], RequestTimeout = Poll.Deadline });

    public string Url => $"http://127.0.0.1:{_port}";

    public NetcdV3Client Client { get; }

    public async ValueTask InitializeAsync() => _process = await ServerProcess.StartAsync(
        ServerProgram.Netcd(typeof(V3CtlServer).Assembly), new ServerOptions { DataDir = _directory.Child("data"), ClientPort = _port });

    public ValueTask DisposeAsync()
    {
        Client.Dispose();
        _process?.Dispose();
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Runs a line that starts with variables, if any, and the program's name.</summary>
    internal Task<CtlResult> RunAsync(string line, string input = "")
    {
        var words = CallFile.SplitWords(line).ToArray();
        var variables = words.TakeWhile(word => word.Contains('=')).Select(word => word.Split('='))
            .ToDictionary(two => two[0], two => two[1]);
        return Netcdctl.RunAsync(
            words[variables.Count], ["--endpoints", Url, .. Netcdctl.TimeoutFlags, .. words[(variables.Count + 1)..]], input, variables);
    }

    /// <summary>Starts netcdctl as a process, for the v3 API.</summary>
    internal ChildProcess Start(string line) => Start(NetcdctlProcess.Program, line);

    internal ChildProcess Start(string program, string line) => EtcdctlV3.Start(Url, [.. CallFile.SplitWords(line)], program);
}
