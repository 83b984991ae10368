using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.SideBySide;

/// <summary>The base class for tests that each get their own etcd and netcd.</summary>
/// <param name="flags">The flags for both servers.</param>
public abstract class EtcdComparisonTestBase(params string[] flags) : IAsyncLifetime
{
    private protected TemporaryDirectory Folder { get; } = new();

    private protected V3Server Etcd { get; private set; } = null!; // Started before each test.

    private protected V3Server Netcd { get; set; } = null!;

    public async ValueTask InitializeAsync()
    {
        var starting = V3Server.StartEtcdAsync(Folder.Child("etcd"), flags);
        Netcd = await V3Server.StartNetcdAsync(Folder.Child("netcd"), snapshotCount: 100, flags);
        Etcd = await starting;
    }

    public ValueTask DisposeAsync()
    {
        Etcd?.Dispose(); // Null if it did not start.
        Netcd?.Dispose();
        Folder.Dispose();
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }
}
