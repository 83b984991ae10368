using Netcd.TestKit.Processes;

namespace Netcd.Client.V3.Tests;

/// <summary>Runs the client's contract against etcd 3.5.</summary>
[Trait("Takes", "Long")]
public sealed class V3ClientOnEtcdTests(V3ClientOnEtcdTests.Server server)
    : V3ClientContract(server), IClassFixture<V3ClientOnEtcdTests.Server>
{
    public sealed class Server() : SharedV3Server(ServerProgram.Etcd35);
}
