using Netcd.TestKit.Processes;

namespace Netcd.Client.V3.Tests;

/// <summary>One server for all tests of a collection.</summary>
public abstract class SharedV3Server(ServerProgram program) : IAsyncLifetime
{
    private readonly TemporaryDirectory _directory = new();
    private ServerProcess? _process;

    public ServerProgram Program => program;

    public int Port { get; } = FreePorts.Take();

    public string Url => $"http://127.0.0.1:{Port}";

    public async ValueTask InitializeAsync() =>
        _process = await ServerProcess.StartAsync(program, new ServerOptions { DataDir = _directory.Child("data"), ClientPort = Port });

    public ValueTask DisposeAsync()
    {
        _process?.Dispose();
        _directory.Dispose();
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }
}
