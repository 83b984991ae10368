using Netcd.TestKit.Clusters;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Chaos.Load;

/// <summary>A client's connections, one to each member. Not thread-safe.</summary>
internal sealed class ClientConnections(ProcessCluster cluster, Random random) : IDisposable
{
    /// <summary>How long to wait for a response before moving on to another member.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(2);

    private readonly Dictionary<ProcessMember, RawConnection> _connections = [];

    /// <summary>Picks a random member: usually a reachable one, sometimes any.</summary>
    public ProcessMember Choose()
    {
        var reachable = cluster.Reachable; // Read once: the list changes as members come and go.
        var members = random.Next(8) == 0 || reachable.Count == 0 ? cluster.Members : reachable;
        return members[random.Next(members.Count)];
    }

    /// <returns>Whether the request was sent, and the response if there was one. Without a response the outcome is unknown.</returns>
    public async Task<(bool IsSent, RawResponse? Response)> TryExchangeAsync(ProcessMember member, RawRequest request)
    {
        var isSent = false;
        try
        {
            if (!_connections.TryGetValue(member, out var connection))
            {
                _connections[member] = connection = await RawConnection.OpenAsync(member.Options.Address, member.Options.ClientPort);
            }

            isSent = true;
            using var timeout = new CancellationTokenSource(RequestTimeout);
            await using var abandon = timeout.Token.Register(connection.Dispose);
            return (isSent, await connection.ExchangeAsync(request));
        }
        catch (Exception failure) when (failure is IOException or ObjectDisposedException)
        {
            // The member is down or stopping, or the request timed out.
            if (_connections.Remove(member, out var broken))
            {
                broken.Dispose();
            }

            return (isSent, null);
        }
    }

    public void Dispose()
    {
        foreach (var connection in _connections.Values)
        {
            connection.Dispose();
        }
    }
}
