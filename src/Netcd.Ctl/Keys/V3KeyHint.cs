using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.V3.Keys;

namespace Netcd.Ctl.Keys;

/// <summary>Explains a v2 <c>get</c> that misses a key which v3 has.</summary>
internal static class V3KeyHint
{
    /// <summary>Returns a line to append to the error; empty if v3 lacks the key, is not served, or requires a login.</summary>
    public static async Task<string> FindAsync(Invocation call, ClusterSession cluster)
    {
        // Do not log in: v2 users are not v3 users, and failed logins are throttled. Try each endpoint only once.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cluster.TimeoutToken);
        var (endpoints, failures) = (cluster.Client.Endpoints, 0);
        using var client = new NetcdV3Client(V3Clients.OptionsOf(cluster.Options) with
        {
            Endpoints = endpoints,
            UserName = null,
            RequestTimeout = ClusterSession.TimeoutOf(call),
            OnTransientFailure = _ => stop.CancelAfter(++failures >= endpoints.Count ? 0 : Timeout.Infinite),
        });
        try
        {
            var request = new RangeRequest { Key = V3KeyCommands.BytesOf(call.Arguments[0]), CountOnly = true, Serializable = true };
            return (await client.Keys.RangeAsync(request, stop.Token).ConfigureAwait(false)).Count > 0
                ? $"\nThe v3 API has the key {GoStrings.Quote(call.Arguments[0])}. Set ETCDCTL_API=3 to read it."
                : "";
        }
        catch (Exception failure) when (failure is NetcdV3Exception or OperationCanceledException)
        {
            return "";
        }
    }
}
