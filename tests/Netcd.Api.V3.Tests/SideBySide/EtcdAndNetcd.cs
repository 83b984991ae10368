using Netcd.TestKit.Processes;

namespace Netcd.Api.V3.Tests.SideBySide;

/// <summary>Tests that each get an etcd and a netcd of their own.</summary>
/// <param name="flags">What both servers are started with.</param>
public abstract class EtcdAndNetcd(params string[] flags) : IAsyncLifetime, IDisposable
{
    private protected TemporaryDirectory Folder { get; } = new();

    private protected V3Server Etcd { get; private set; } = null!; // Started before each test.

    private protected V3Server Netcd { get; set; } = null!;

    public async Task InitializeAsync()
    {
        var starting = V3Server.StartEtcdAsync(Folder.Child("etcd"), flags);
        Netcd = await V3Server.StartNetcdAsync(Folder.Child("netcd"), snapshotCount: 100, flags);
        Etcd = await starting;
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose()
    {
        Etcd?.Dispose(); // Null if it did not start.
        Netcd?.Dispose();
        Folder.Dispose();
        GC.SuppressFinalize(this);
    }
}
