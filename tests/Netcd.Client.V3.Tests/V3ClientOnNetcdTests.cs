using Netcd.TestKit.Processes;

namespace Netcd.Client.V3.Tests;

/// <summary>Runs the client's contracts against netcd. One test runs at a time, because some compact the shared server.</summary>
public static class V3ClientOnNetcdTests
{
    private const string Name = nameof(V3ClientOnNetcdTests);

    private static ServerProgram Program => ServerProgram.Netcd(typeof(Shared).Assembly);

    public sealed class Shared() : SharedV3Server(V3ClientOnNetcdTests.Program);

    [CollectionDefinition(Name)]
    public sealed class Definition : ICollectionFixture<Shared>;

    [Collection(Name)]
    public sealed class Protocol(Shared server) : V3ClientContract(server);

    [Collection(Name)]
    public sealed class Keys(Shared server) : V3KeysContract(server);

    [Collection(Name)]
    public sealed class Updates(Shared server) : V3UpdateContract(server);

    [Collection(Name)]
    public sealed class Locks(Shared server) : V3LockContract(server);

    [Collection(Name)]
    public sealed class Watches(Shared server) : V3WatchContract(server);

    [Collection(Name)]
    public sealed class Failover(Shared server) : V3FailoverContract(server);

    [Collection(Name)]
    public sealed class Namespaces(Shared server) : V3NamespaceContract(server);

    [Collection(Name)]
    public sealed class Ttls(Shared server) : V3TtlContract(server);

    [Collection(Name)]
    public sealed class CountOnce(Shared server) : V3CountOnceContract(server);

    [Collection(Name)]
    public sealed class Cluster() : V3ClusterContract(Program);
}
