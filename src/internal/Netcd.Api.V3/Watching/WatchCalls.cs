using Netcd.Api.V3.Auth;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Responses;
using Netcd.Platform;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Watching;

/// <summary>Implements the Watch service for gRPC and the JSON gateway. Thread-safe.</summary>
internal sealed class WatchCalls(Member member, ResponseHeaders headers, CallAuthorizer authorizer, V3Options options)
{
    /// <summary>Removing more would hold up the other connections of a socket thread.</summary>
    private const int InlineWatchesMax = 128;

    public WatchHistoryReader History { get; } = new(member.V3.Store, options, member.Clock);

    /// <summary>Serves a watch stream until the client disconnects. The end of its requests does not cancel its watches.</summary>
    public async Task RunAsync(V3Call call)
    {
        using var watches = new WatchSet(member, options, call.Origin.ConnectionMemory);
        member.V3.MvccCounters.AddWatchStreams(1);
        try
        {
            await new WatchStream(
                watches,
                member.V3.Store,
                History,
                new WatchAccess(call, authorizer, member),
                new WatchResponseSender(headers, member.V3.MvccCounters, watches, call, options.MessageBytesMax),
                options,
                member)
                .RunAsync(async token => await call.ReceiveAsync(token) ? (WatchRequest?)call.Request : null, call.CancellationToken);
        }
        finally
        {
            member.V3.MvccCounters.AddWatchStreams(-1);
            await RunQueue.LeaveAsync(when: watches.All.Count > InlineWatchesMax);
        }
    }
}
