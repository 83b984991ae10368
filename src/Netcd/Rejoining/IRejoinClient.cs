namespace Netcd.Rejoining;

/// <summary>A running cluster, as a rejoining member uses it.</summary>
internal interface IRejoinClient : IMembersApi
{
    /// <summary>Checks connectivity. Returns null on success, otherwise the reason to retry.</summary>
    Task<string?> PingAsync(CancellationToken cancellationToken);
}
