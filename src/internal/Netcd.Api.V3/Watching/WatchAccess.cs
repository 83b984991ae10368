using Grpc.Core;
using Netcd.Api.V3.Auth;
using Netcd.Api.V3.Calls;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Requests;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Watching;

/// <summary>Checks that the caller of a watch stream may read what it watches: at creation, and after each change of permissions.</summary>
internal sealed class WatchAccess(V3Call call, CallAuthorizer authorizer, Member member)
{
    private V3AuthState _lastSeen = member.V3.Store.Auth;
    private WatchOwner? _lastOwner;

    /// <summary>The user whom the last successful <see cref="FindDenialAsync"/> identified; null while authentication is off.</summary>
    private string? User => call.Identity.User;

    /// <summary>The cancel reason for a status, as Go prints one. Go clients compare it to decide whether to log in again.</summary>
    public static string ReasonOf(Status status) => $"rpc error: code = {status.StatusCode} desc = {status.Detail}";

    /// <summary>Finds the owner of a new watch. The limits may have been reloaded since the stream began.</summary>
    public WatchOwner IdentifyOwner()
    {
        var owner = new WatchOwner(CallAdmission.Identify(member, call, isMetered: false), User);
        return _lastOwner = owner == _lastOwner ? _lastOwner : owner;
    }

    /// <summary>Returns why a new watch is rejected, or null.</summary>
    public async ValueTask<string?> FindDenialAsync(KeyRange keys)
    {
        try
        {
            await authorizer.RequireAsync(call, a => a.CheckRead(keys), skipsRecheck: false);
            return null;
        }
        catch (RpcException denied)
        {
            return ReasonOf(denied.Status);
        }
    }

    /// <summary>Whether users or roles have changed since the last call.</summary>
    public bool HasChanged() => Interlocked.Exchange(ref _lastSeen, member.V3.Store.Auth) != _lastSeen;

    /// <summary>Whether a watch may get what has been read for it. Once it may not, it never may again: it has missed events.</summary>
    /// <exception cref="RpcException">Authentication was enabled, and the client must log in. It resumes where the stream ends.</exception>
    public ValueTask<bool> AllowsAsync(V3Watch watch)
    {
        var store = member.V3.Store;
        var auth = store.Auth;
        if (watch.Owner.User is null && auth.IsEnabled)
        {
            return AssignUserAsync(watch);
        }

        if (!watch.IsDenied && watch.CheckedAuth != auth)
        {
            var identity = watch.Owner.User is { } user ? new V3Identity(user, auth.Revision) : default;
            var denial = new V3Authorizer(auth, store.Leases, identity).CheckRead(watch.Keys);
            (watch.IsDenied, watch.Denial, watch.CheckedAuth) = (denial is not null, denial.GetValueOrDefault(), auth);
        }

        return new(!watch.IsDenied);
    }

    /// <summary>A caller with a certificate or a password in its metadata needs no login.</summary>
    private async ValueTask<bool> AssignUserAsync(V3Watch watch)
    {
        await authorizer.RequireOrReconnectAsync(call, a => a.CheckRead(watch.Keys));
        watch.Owner = watch.Owner with { User = User };
        return true;
    }
}
