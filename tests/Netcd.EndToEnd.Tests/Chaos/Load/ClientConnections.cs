using Netcd.TestKit.Clusters;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Chaos.Load;

/// <summary>A client's connections, one to each member. Not thread-safe.</summary>
internal sealed class ClientConnections(ProcessCluster cluster, Random random) : IDisposable
{
    /// <summary>How long to wait for a response before moving on to another member.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(2);

    private readonly Dictionary<ProcessMember, Task<RawConnection>> _connections = [];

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
            if (!_connections.TryGetValue(member, out var opening))
            {
                _connections[member] = opening = member.Running.ConnectAsync();
            }

            var connection = await opening.WaitAsync(RequestTimeout); // A paused member does not finish the handshake.
            isSent = true;
            using var timeout = new CancellationTokenSource(RequestTimeout);
            await using var abandon = timeout.Token.Register(connection.Dispose);
            return (isSent, await connection.ExchangeAsync(request));
        }
        catch (Exception failure) when (failure is IOException or ObjectDisposedException || (isSent && failure is TimeoutException))
        {
            // The member is down or stopping, or the request timed out.
            if (_connections.Remove(member, out var broken))
            {
                Close(broken);
            }

            return (isSent, null);
        }
        catch (TimeoutException)
        {
            return (isSent, null); // The next request waits for the same handshake. New ones would swamp a busy member.
        }
    }

    public void Dispose() => _connections.Values.ToList().ForEach(Close);

    private static void Close(Task<RawConnection> opening) => _ = opening.ContinueWith(
        static opened => opened.Result.Dispose(), CancellationToken.None, TaskContinuationOptions.OnlyOnRanToCompletion,
        TaskScheduler.Default);
}
