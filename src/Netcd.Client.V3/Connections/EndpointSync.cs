using System.Diagnostics;
using System.Net;
using Netcd.Client.V3.Diagnostics;
using Netcd.Client.V3.Members;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Connections;

/// <summary>Keeps the endpoints of a client in step with the member list.</summary>
internal static class EndpointSync
{
    /// <summary>Reads the member list now and after each interval, until the client is disposed.</summary>
    public static async Task RunAsync(FailoverInvoker invoker, V3MembersClient members, TimeSpan interval)
    {
        Activity.Current = null; // The loop outlives the caller's trace.
        try
        {
            while (true)
            {
                await SyncAsync(invoker, members).ConfigureAwait(false);
                await Task.Delay(interval, invoker.Options.Time, invoker.Disposed).ConfigureAwait(false);
            }
        }
        catch (Exception stopped) when (stopped is OperationCanceledException or ObjectDisposedException)
        {
        }
    }

    /// <summary>
    /// Returns the client URLs of the voting members, followed by the configured endpoints. Those stay, so that a client is not
    /// stranded if the members advertise addresses that it cannot reach, or all move at once.
    /// </summary>
    public static IReadOnlyList<Uri> Select(IEnumerable<Member> members, IReadOnlyList<Uri> configured)
    {
        var allowsPlainText = configured.Any(static url => url.Scheme is "http" or "unix");
        var allowsTls = configured.Any(static url => url.Scheme is "https" or "unixs");
        var isLocal = configured.All(static url => url.Scheme is "unix" or "unixs" || url.IsLoopback);
        var advertised = members
            .Where(static member => !member.IsLearner)
            .SelectMany(static member => member.ClientURLs)
            .Select(static text => Uri.TryCreate(text, UriKind.Absolute, out var url) ? url : null)
            .OfType<Uri>()
            .Where(url => url.Scheme == "https" ? allowsTls : url.Scheme == "http" && allowsPlainText)
            .Where(url => isLocal || !MeansThisMachine(url));
        return [.. advertised.Concat(configured).Distinct()];
    }

    private static bool MeansThisMachine(Uri url) =>
        url.IsLoopback
        || (IPAddress.TryParse(url.DnsSafeHost, out var address) && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any)));

    private static async Task SyncAsync(FailoverInvoker invoker, V3MembersClient members)
    {
        try
        {
            // A member that is cut off must not supply an outdated list.
            var list = await members.ListAsync(
                new MemberListRequest { Linearizable = true }, RpcPolicy.Read with { RequiresLeader = true }, invoker.Disposed)
                .ConfigureAwait(false);
            var urls = Select(list.Members, invoker.Options.Endpoints);
            if (invoker.Endpoints.Replace(urls))
            {
                var names = string.Join(", ", urls.Select(EndpointChannel.NameOf));
                V3ClientLog.EndpointsChanged(invoker.Logger, names);
            }
        }
        catch (NetcdV3Exception failure)
        {
            V3ClientLog.SyncFailed(invoker.Logger, failure.Message);
        }
    }
}
