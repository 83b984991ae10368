using Grpc.Core;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Methods;
using Netcd.Mvcc;
using Netcd.Mvcc.Auth;
using Netcd.Server.V2.Auth;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Auth;

/// <summary>A rule that a caller must satisfy. Returns null to allow.</summary>
internal delegate V3Error? PermissionCheck(V3Authorizer authorizer);

/// <summary>Checks the caller's permissions before a read or a proposal. A denial is thrown as a status. Thread-safe.</summary>
internal sealed class CallAuthorizer(Member member, CallAuthenticator authenticator)
{
    private readonly MvccReader _store = member.V3.Store;

    /// <summary>Finds the user, and enforces the access rule of a method. Permissions on keys are left to its handler.</summary>
    public async ValueTask AdmitAsync(V3Call call, V3Access access)
    {
        var isLinearizable = access.IsLinearizable || (access.IsLinearizableWithAuth && _store.Auth.IsEnabled);
        var failed = isLinearizable ? await member.Proposals.ConfirmLeadershipAsync(call, call.CancellationToken) : null;
        var (auth, isV2Enabled) = (_store.Auth, access.NeedsV2Root && V2AuthRecords.IsEnabledIn(member.V2Store));

        // Without any user, a change goes on even without a quorum, as in the v2 API: it then fails with a better reason.
        if (failed is not null && (isV2Enabled || !auth.Users.IsEmpty))
        {
            throw RpcErrors.Of(failed);
        }

        if (isV2Enabled && !auth.IsEnabled && !call.Method.IsOpen)
        {
            await RequireV2RootAsync(call);
        }

        if (access.Right is V3Right.User or V3Right.Root)
        {
            var skipsRecheck = isLinearizable || access is { AllowsLearner: true, Right: V3Right.User }; // Status needs no quorum.
            await RequireAsync(call, access.Right == V3Right.Root ? call.Method.RootCheck : static a => a.CheckUser(), skipsRecheck);
        }
        else if (access.Right == V3Right.Keys && auth.IsEnabled)
        {
            await IdentifyEarlyAsync(call, auth);
        }
    }

    /// <summary>Applies a check, and sets <see cref="V3Call.Identity"/> for the call's log entries.</summary>
    /// <param name="call">The call.</param>
    /// <param name="check">The rule.</param>
    /// <param name="skipsRecheck">
    /// Whether the local state decides. Otherwise a denial is checked again after a read index, since this member may lag.
    /// </param>
    public async ValueTask RequireAsync(V3Call call, PermissionCheck check, bool skipsRecheck)
    {
        call.Check = check;
        if (await FindDenialAsync(call, check) is { } denial)
        {
            var isConfirmed = !skipsRecheck && await member.Proposals.ConfirmLeadershipAsync(call, call.CancellationToken) is null;
            if ((isConfirmed ? await FindDenialAsync(call, check) : denial) is { } error)
            {
                throw RpcErrors.Of(error);
            }
        }
    }

    /// <summary>Repeats the last check of a call, after users or roles have changed.</summary>
    public ValueTask RecheckAsync(V3Call call) => RequireAsync(call, call.Check ?? (static a => a.CheckUser()), skipsRecheck: true);

    /// <summary>Checks a stream that was served while authentication was off.</summary>
    /// <remarks>Its client may have a password but had no use for it. It logs in when it opens the stream again.</remarks>
    public async ValueTask RequireOrReconnectAsync(V3Call call, PermissionCheck check)
    {
        try
        {
            await RequireAsync(call, check, skipsRecheck: true);
        }
        catch (RpcException)
        {
            throw RpcErrors.AuthWasEnabled();
        }
    }

    /// <summary>Checks a further renewal of a stream. Like a watch, the stream outlives its token.</summary>
    public ValueTask RequireAgainAsync(V3Call call, PermissionCheck check)
    {
        if (call.Identity == default)
        {
            return RequireOrReconnectAsync(call, check);
        }

        call.Principal = call.Principal?.ToLasting();
        authenticator.TouchToken(call);
        return RequireAsync(call, check, skipsRecheck: false);
    }

    private async ValueTask<V3Error?> FindDenialAsync(V3Call call, PermissionCheck check)
    {
        if (!_store.Auth.IsEnabled || call.Method.IsOpen)
        {
            call.Identity = default;
            return null;
        }

        if (call.EarlyLogin is var (verifiedAt, failure))
        {
            call.EarlyLogin = null;
            call.Principal = verifiedAt != _store.Auth ? null : failure is null ? call.Principal : throw failure;
        }

        // A stream outlives its token, so each new watch is authenticated anew.
        if (call.Principal is null || (call.Method.HasRequestStream && !call.Principal.IsLasting))
        {
            await IdentifyAsync(call);
        }

        // The entry gets this state's auth revision, so the credentials must hold in it. This member may just have caught up.
        var auth = _store.Auth;
        while (call.Principal?.IsOutdatedAt(auth) == true)
        {
            await IdentifyAsync(call);
            auth = _store.Auth;
        }

        call.Identity = call.Principal?.At(auth) ?? default;
        var isDeletedUser = call.Principal is { IsByCertificate: false, PasswordHash: null }; // Its JWT is still valid.

        // A doubt is enough only where root is needed: a stolen token could otherwise set the password again after a restart.
        var isOldToken = call.Principal is { } principal
            && (check == call.Method.RootCheck ? principal.MayPredatePassword(auth) : principal.PredatesPassword(auth));
        return check(new V3Authorizer(auth, _store.Leases, call.Identity))
            ?? (isDeletedUser ? V3Error.PermissionDenied : isOldToken ? V3Error.AuthRevisionOld : null);
    }

    /// <summary>Finds the user for the call's admission. A failure waits for the handler's check, where etcd reports it.</summary>
    private async ValueTask IdentifyEarlyAsync(V3Call call, V3AuthState auth)
    {
        RpcException? failure = null;
        try
        {
            await IdentifyAsync(call);
        }
        catch (RpcException refused)
        {
            failure = refused;
        }

        call.EarlyLogin = call.Method.HasRequestStream ? null : (auth, failure);
    }

    private async ValueTask IdentifyAsync(V3Call call)
    {
        call.Principal = await authenticator.IdentifyV3Async(call);
        call.User = call.Principal?.User;
    }

    private async ValueTask RequireV2RootAsync(V3Call call)
    {
        var user = await authenticator.IdentifyV2Async(call);
        call.User = user?.Name;
        if (user is not { IsRoot: true })
        {
            throw RpcErrors.PermissionDenied();
        }
    }
}
