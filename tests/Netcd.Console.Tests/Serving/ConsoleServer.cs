using Netcd.TestKit.Processes;

namespace Netcd.Console.Tests.Serving;

/// <summary>A member that serves the console on both its own port and the client port. Tests only read from it.</summary>
public sealed class ConsoleServer : IAsyncLifetime
{
    private readonly TemporaryDirectory _directory = new();
    private ServerProcess? _process;

    public int ConsolePort { get; } = FreePorts.Take();

    public ServerProcess Process => _process ?? throw new InvalidOperationException("It is started before the first test.");

    public async ValueTask InitializeAsync() => _process = await ServerProcess.StartAsync(
        ServerProgram.Netcd(typeof(ConsoleServer).Assembly),
        new ServerOptions
        {
            DataDir = _directory.Child("data"),
            Extra = ["--console-urls", $"http://127.0.0.1:{ConsolePort}", "--enable-console", "--host-whitelist",
                "127.0.0.1,store.example"],
        });

    public ValueTask DisposeAsync()
    {
        _process?.Dispose();
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }
}
