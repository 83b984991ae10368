namespace Netcd.Conformance.V3.Tests.Users;

/// <summary>How a call reaches a server.</summary>
public enum V3Transport
{
    Grpc,
    Json,
    WebSocket,
}
