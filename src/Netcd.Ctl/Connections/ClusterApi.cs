using System.Net;
using Google.Protobuf;
using Grpc.Core;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Connections;

/// <summary>Asks a cluster in which API it has keys or users (decision 46).</summary>
/// <remarks>It never logs in, since failed logins are throttled, and it needs no quorum.</remarks>
internal static class ClusterApi
{
    private static readonly string[] LoginVariables = ["ETCDCTL_USER", "ETCDCTL_USERNAME", "ETCDCTL_AUTH_JWT_TOKEN"];

    public enum Use
    {
        NotServed,
        Empty,
        Used,

        /// <summary>v3 has users, and the client is none of them.</summary>
        NeedsLogin,
    }

    /// <exception cref="CommandException">Both APIs are in use, or no member responds.</exception>
    public static async Task<EtcdApi> FindAsync(Invocation call, CommandSubject subject, string key) =>
        await TryFindAsync(call, subject, key) ?? throw Unclear();

    /// <summary>Asks about v2, and about v3 if that can matter. Returns null if no member responds, or a flag is invalid.</summary>
    /// <param name="call">Names the cluster.</param>
    /// <param name="key">The key of the command, which may be hidden.</param>
    /// <param name="asksV3">Decides by the use of v2, since counting a large store takes time.</param>
    public static async Task<(Use V2, Use? V3)?> TryAskAsync(Invocation call, string key, Func<Use, bool> asksV3)
    {
        using var cluster = TryOpen(call);
        if (cluster is null)
        {
            return null;
        }

        try
        {
            var v2 = await AskV2Async(cluster.Client, key, cluster.TimeoutToken);
            return (v2, v2 != Use.NotServed && asksV3(v2) ? await AskV3Async(cluster, looksForUse: true) : null);
        }
        catch (Exception problem) when (problem is NetcdException or OperationCanceledException)
        {
            return null;
        }
    }

    public static CommandException Unclear() => CommandException.Usage(
        "the cluster has keys or users in both APIs, so it is unclear which are meant. Set ETCDCTL_API to 2 or 3, or give --api");

    /// <summary>Returns null if both APIs are in use.</summary>
    public static async Task<EtcdApi?> TryFindAsync(Invocation call, CommandSubject subject, string key)
    {
        using var cluster = TryOpen(call);
        if (cluster is null)
        {
            return EtcdApi.V3; // It accepts more forms of endpoints, and otherwise reports the same mistake.
        }

        // A container's health check need not read v2's keys.
        var isOnKeysOrUsers = subject == CommandSubject.KeysOrUsers;
        if (!isOnKeysOrUsers && await AskV3Async(cluster, looksForUse: false) is (Use.Used or Use.NeedsLogin) and var v3)
        {
            var onlyV2CanRun = v3 == Use.NeedsLogin && !HasLogin(call)
                && (subject == CommandSubject.Health || await OrFalseAsync(ListsV2MembersAsync(cluster)));
            return onlyV2CanRun ? EtcdApi.V2 : EtcdApi.V3;
        }

        Use v2;
        try
        {
            v2 = await AskV2Async(cluster.Client, key, cluster.TimeoutToken);
        }
        catch (Exception problem) when (problem is NetcdException or OperationCanceledException)
        {
            // A member that comes up a moment later must not get the command in the wrong API.
            var exitCode = FailureMessages.IsFinal(problem) ? ExitCode.BadConnection : ExitCode.ServerError;
            return isOnKeysOrUsers ? throw new CommandException(exitCode, FailureMessages.Describe(call, problem), problem) : EtcdApi.V3;
        }

        if (v2 == Use.NotServed && subject != CommandSubject.Health)
        {
            return EtcdApi.V3;
        }

        return (v2, await AskV3Async(cluster, looksForUse: v2 == Use.Used)) switch
        {
            (Use.Used, Use.Used or Use.NeedsLogin) when isOnKeysOrUsers => null,
            (_, Use.NotServed) or (Use.Used, Use.Empty) => EtcdApi.V2,
            _ => EtcdApi.V3,
        };
    }

    public static bool HasLogin(Invocation call) =>
        call.Global.IsGiven("username") || LoginVariables.Any(name => call.Variable(name).Length > 0);

    private static async Task<bool> ListsV2MembersAsync(V2Session cluster) => (await cluster.Client.Members.ListAsync()).Count > 0;

    private static V2Session? TryOpen(Invocation call)
    {
        try
        {
            return V2Session.OpenAsGuest(call);
        }
        catch (CommandException)
        {
            return null;
        }
    }

    private static async Task<Use> AskV2Async(NetcdClient client, string key, CancellationToken timeout)
    {
        try
        {
            // A netcd member whose v3 users have closed v2 reports every refused request as an attempt to bypass them, except this one.
            var hasKeys = await HasV3AuthAsync(client, timeout)
                ? (await client.Keys.GetAsync("/", timeout)).Node.Nodes.Count > 0
                : await client.Keys.HasKeysAsync("/", timeout);

            // No listing shows a hidden key at the top level, but the command names the one that matters.
            hasKeys = hasKeys || (V2KeyInvocation.Clean(key) is ['/', '_', ..] hidden && await client.Keys.HasKeysAsync(hidden, timeout));
            return hasKeys || await HasV2UsersAsync(client, timeout) ? Use.Used : Use.Empty;
        }
        catch (NetcdException denied) when (denied.StatusCode is HttpStatusCode.Unauthorized)
        {
            // v3's authentication closes v2 too, and proves nothing about it.
            return await OrFalseAsync(client.Auth.IsEnabledAsync(timeout)) ? Use.Used : Use.Empty;
        }
        catch (NetcdException problem) when (LacksV2(problem))
        {
            return Use.NotServed;
        }
    }

    /// <summary>Passes on that no member responds, so that the next request does not wait for the same ones.</summary>
    private static async Task<bool> HasV3AuthAsync(NetcdClient client, CancellationToken timeout)
    {
        try
        {
            return await client.Statistics.GetNetcdInfoAsync(timeout) is { IsV3AuthEnabled: true };
        }
        catch (NetcdException problem) when (problem is not ClusterUnavailableException)
        {
            return false;
        }
    }

    /// <summary>A proxy may pass only the keys.</summary>
    private static async Task<bool> HasV2UsersAsync(NetcdClient client, CancellationToken timeout)
    {
        try
        {
            return (await client.Auth.ListUsersAsync(timeout)).Count > 0;
        }
        catch (NetcdException problem) when (problem.StatusCode is not HttpStatusCode.Unauthorized)
        {
            return false;
        }
    }

    /// <summary>Only v3 has settings such as <c>ETCDCTL_INSECURE_SKIP_TLS_VERIFY</c>, so it may pass a failed handshake.</summary>
    private static bool LacksV2(NetcdException problem) =>
        GrpcPort.IsHttpMissing(problem)
        || problem.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.Forbidden or HttpStatusCode.UnsupportedMediaType
        || (problem is ClusterUnavailableException unavailable && unavailable.Failures.Any(static failure =>
            failure.Exception is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }));

    /// <param name="cluster">After a v2 request, its endpoints begin with one that has responded.</param>
    /// <param name="looksForUse">If not, it only asks whether v3 is served, since counting a large store takes time.</param>
    private static async Task<Use> AskV3Async(V2Session cluster, bool looksForUse)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cluster.TimeoutToken);
        var (failures, lacksGrpc) = (0, false);
        using var client = new NetcdV3Client(V3Clients.OptionsOf(cluster.V3Options) with
        {
            OnTransientFailure = failure =>
            {
                lacksGrpc |= failures == 0 && LacksHttp2(failure);
                stop.CancelAfter(++failures >= cluster.Options.Endpoints.Count ? 0 : Timeout.Infinite);
            },
        });
        var end = looksForUse ? V3KeyRange.All.End : ByteString.Empty;
        var keys = new RangeRequest { Key = V3KeyRange.All.Key, RangeEnd = end, CountOnly = true, Serializable = true };
        try
        {
            var count = (await client.Keys.RangeAsync(keys, stop.Token)).Count;
            return count > 0 || (looksForUse && await HasV3UsersAsync(cluster.Client, client, stop.Token)) ? Use.Used : Use.Empty;
        }
        catch (NetcdV3Exception denied) when (V3Probe.IsDenied(denied))
        {
            return denied.Message == V3Errors.PermissionDenied ? Use.Used : Use.NeedsLogin;
        }
        catch (Exception failure) when (failure is NetcdV3Exception or OperationCanceledException)
        {
            // Without this proof, v3 counts as served: it is the default, but does not take a command from a v2 that is in use.
            return lacksGrpc || failure is NetcdV3Exception { Status: StatusCode.Unimplemented } ? Use.NotServed : Use.Empty;
        }
    }

    /// <summary>Listing them takes a quorum, so it gets no more time than a v2 request.</summary>
    private static async Task<bool> HasV3UsersAsync(NetcdClient v2, NetcdV3Client client, CancellationToken stop)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(client.Options.ConnectTimeout);
        try
        {
            return (await client.Auth.UserListAsync(cancellationToken: timeout.Token)).Users.Count > 0;
        }
        catch (NetcdV3Exception denied) when (V3Probe.IsDenied(denied))
        {
            // While only v2 authentication is on, a netcd shows v3's users to v2's root alone.
            return !await OrFalseAsync(IsV3OpenAsync());
        }

        async Task<bool> IsV3OpenAsync() => await v2.Statistics.GetNetcdInfoAsync(stop) is { IsV3AuthEnabled: false };
    }

    public static async Task<bool> OrFalseAsync(Task<bool> answer)
    {
        try
        {
            return await answer;
        }
        catch (NetcdException)
        {
            return false;
        }
    }

    /// <summary>For a port that has just responded to HTTP/1. The HTTP port of etcd 3.5 closes the connection.</summary>
    private static bool LacksHttp2(Exception? failure) => failure is not null
        && (failure is HttpRequestException { HttpRequestError: HttpRequestError.VersionNegotiationError }
            || failure.Message.Contains("does not speak HTTP/2", StringComparison.Ordinal)
            || failure.Message.Contains("closed during the HTTP/2 handshake", StringComparison.Ordinal)
            || LacksHttp2(failure.InnerException));
}
