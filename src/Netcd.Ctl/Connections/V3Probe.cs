using Grpc.Core;
using Netcd.Client;
using Netcd.Client.V3;

namespace Netcd.Ctl.Connections;

/// <summary>Sends v3 requests to a cluster that may not serve v3, without waiting for it.</summary>
internal static class V3Probe
{
    /// <summary>Tries each endpoint once. Logs in only if that is required: a v2 user may be no v3 user.</summary>
    /// <returns>Null if no endpoint serves v3.</returns>
    /// <exception cref="NetcdV3Exception">A member refused the request, or did not respond in time.</exception>
    public static async Task<T?> SendAsync<T>(NetcdClientOptions options, Func<NetcdV3Client, CancellationToken, Task<T>> send)
        where T : class
    {
        try
        {
            return await SendOnceAsync(options with { UserName = null }, send);
        }
        catch (NetcdV3Exception refused) when (options.UserName is not null && IsDenied(refused))
        {
            return await SendOnceAsync(options, send);
        }
    }

    /// <summary>Logs in, if the options name a user and v3 authentication is on.</summary>
    /// <exception cref="NetcdV3Exception">The login is refused.</exception>
    public static Task LoginAsync(NetcdClientOptions options) => SendOnceAsync(
        options,
        async (client, stop) =>
        {
            await client.LoginAsync(stop);
            return client.Options;
        });

    /// <summary>For a command that shows a guest less, and works without a quorum: a wrong password must not pass for that.</summary>
    /// <exception cref="NetcdV3Exception">v3 refuses the login, and v2 has no users of its own that it could be for.</exception>
    public static async Task RefuseWrongPasswordAsync(NetcdClientOptions options)
    {
        try
        {
            await (options.UserName is null ? Task.CompletedTask : LoginAsync(options).WaitAsync(options.RequestTimeout, options.Time));
        }
        catch (Exception failure) when (failure is NetcdV3Exception or TimeoutException)
        {
            using var v2 = new NetcdClient(options with { UserName = null });
            if (IsWrongPassword(failure) && !await ClusterApi.OrFalseAsync(v2.Auth.IsEnabledAsync()))
            {
                throw;
            }
        }
    }

    public static bool IsWrongPassword(Exception failure) =>
        failure is NetcdV3Exception && failure.Message.StartsWith("etcdserver: authentication failed", StringComparison.Ordinal);

    /// <summary>Returns whether a login may help. A user is "not found" if the client certificate names none.</summary>
    /// <remarks>etcd's calls for maintenance pass the errors of its package <c>auth</c> on in their own words.</remarks>
    public static bool IsDenied(NetcdV3Exception refused) =>
        refused.Message is V3Errors.UserEmpty or V3Errors.PermissionDenied or "etcdserver: user name not found"
            or "auth: user name is empty" or "auth: permission denied" or "auth: user not found";

    private static async Task<T?> SendOnceAsync<T>(NetcdClientOptions options, Func<NetcdV3Client, CancellationToken, Task<T>> send)
        where T : class
    {
        using var stop = new CancellationTokenSource();
        var failures = 0;
        using var client = new NetcdV3Client(V3Clients.OptionsOf(options) with
        {
            OnTransientFailure = _ => stop.CancelAfter(++failures >= options.Endpoints.Count ? 0 : Timeout.Infinite),
        });
        try
        {
            return await send(client, stop.Token);
        }
        catch (Exception failure) when (failure is OperationCanceledException or NetcdV3Exception { Status: StatusCode.Unimplemented })
        {
            return null;
        }
    }
}
