using Netcd.TestKit.Processes;

namespace Netcd.Client.V3.Tests;

/// <summary>Runs the client's contract against netcd.</summary>
public sealed class V3ClientOnNetcdTests(V3ClientOnNetcdTests.Server server)
    : V3ClientContract(server), IClassFixture<V3ClientOnNetcdTests.Server>
{
    public sealed class Server() : SharedV3Server(ServerProgram.Netcd(typeof(Server).Assembly));
}
