namespace Netcd.Server.Startup.Rejoining;

/// <summary>A running cluster, as a rejoining member uses it.</summary>
public interface IRejoinClient : IMembersApi
{
    /// <summary>Checks connectivity. Returns null on success, otherwise the reason to retry.</summary>
    Task<string?> PingAsync(CancellationToken cancellationToken);
}

/// <summary>The cluster lists no members until it has a leader, because a login needs one.</summary>
public sealed class NoLeaderException(string message) : IOException(message);
