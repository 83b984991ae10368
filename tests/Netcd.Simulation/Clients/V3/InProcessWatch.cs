using System.Threading.Channels;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Watching;

namespace Netcd.Simulation.Clients.V3;

/// <summary>A watch stream whose requests come from a channel.</summary>
internal sealed class InProcessWatch(WatchStream stream)
{
    public Task RunAsync(ChannelReader<WatchRequest> requests, CancellationToken cancellationToken) => stream.RunAsync(
        async token => await requests.WaitToReadAsync(token) && requests.TryRead(out var request) ? request : null, cancellationToken);
}
