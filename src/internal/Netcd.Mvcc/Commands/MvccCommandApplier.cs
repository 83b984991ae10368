using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Commands;

/// <summary>Applies v3 commands from the Raft log to the store, as etcd does. Driver thread only.</summary>
/// <param name="store">The MVCC store.</param>
/// <param name="leaseTtlSecondsMin">The minimum lease TTL. It is derived from the election timeout, which all members share.</param>
/// <param name="hashPassword">Hashes the clear text that an etcd 3.4 proposes, alike on all members. If null, none matches.</param>
public sealed class MvccCommandApplier(MvccStore store, long leaseTtlSecondsMin, Func<V3AuthChange, string>? hashPassword = null)
{
    /// <summary>The rules that let nothing pass which netcd's own reject.</summary>
    private const ApplyRules StricterRules =
        ApplyRules.ChecksRootRevision | ApplyRules.RejectsNestedPuts | ApplyRules.ChecksRanges | ApplyRules.SortsLikeGo;

    /// <summary>The error with which netcd's own rules would have rejected the last command, if it was applied nevertheless.</summary>
    public V3Error? WaivedError { get; private set; }

    /// <param name="command">A committed command.</param>
    /// <param name="hasWaiter">Whether a client of this member waits for the result.</param>
    /// <param name="rules">The rules of the etcds that apply the same entry.</param>
    public V3Result Apply(V3Command command, bool hasWaiter = true, ApplyRules rules = default)
    {
        WaivedError = null;

        // A rejection changes nothing, so the lenient rules get a second attempt. That shows when they matter.
        var result = Execute(command, hasWaiter, rules & StricterRules);
        if (result is not V3Result.Rejected rejected || (rules & ~StricterRules) == ApplyRules.None)
        {
            return result;
        }

        result = Execute(command, hasWaiter, rules);
        WaivedError = result is V3Result.Rejected ? null : rejected.Error;
        return result;
    }

    /// <summary>Whether the etcd releases from a minor version on disagree on applying a command now. Changes nothing.</summary>
    public bool DependsOnRelease(V3Command command, Version since) =>
        command is V3Command.Keys { Request: TxnRequest } or V3Command.Revocation or V3Command.AuthChange
        && PassesRules(command, EtcdApplyRules.Of(new Version(since.Major, since.Minor, 0)))
        != PassesRules(command, EtcdApplyRules.Of(new Version(3, 7, 1)));

    private bool PassesRules(V3Command command, ApplyRules rules) =>
        (!store.Auth.IsEnabled || FindDenial(command, rules) is null) && command switch
        {
            V3Command.Keys keys => MvccView.Of(store.Data).FindAlarm(keys.Request, rules) is null,
            V3Command.AuthChange auth => V3AuthTransition.Of(store.Auth, auth.Change, static _ => "", rules).Error is null,
            _ => true,
        };

    private V3Result Execute(V3Command command, bool hasWaiter, ApplyRules rules)
    {
        if (store.Auth.IsEnabled && FindDenial(command, rules) is { } denial)
        {
            return new V3Result.Rejected(denial);
        }

        return command switch
        {
            V3Command.Keys keys => store.Apply(keys.Request, hasWaiter, rules),
            V3Command.Compaction compaction => store.Compact(compaction.Revision),
            V3Command.Grant grant => store.Grant(grant.Lease, Math.Max(grant.TtlSeconds, leaseTtlSecondsMin)),
            V3Command.Revocation revocation => store.Revoke(revocation.Lease),
            V3Command.Checkpoint checkpoint => Checkpoint(checkpoint),
            V3Command.AlarmCommand alarm => new V3Result.Alarms(ChangeAlarm(alarm)),
            V3Command.AuthChange auth => ChangeAuth(auth.Change, rules),
            V3Command.Login { Token: { } token } login => LogIn(login, token),
            V3Command.Login or V3Command.Malformed => new V3Result.Done(store.CurrentRevision),
        };
    }

    private V3Result.Done Checkpoint(V3Command.Checkpoint checkpoint)
    {
        foreach (var (lease, remainingTtlSeconds) in checkpoint.Leases)
        {
            store.Checkpoint(lease, remainingTtlSeconds);
        }

        return new V3Result.Done(store.CurrentRevision);
    }

    private IReadOnlyList<Alarm> ChangeAlarm(V3Command.AlarmCommand command) => command.Action switch
    {
        AlarmAction.Get => store.Alarms.List(command.Alarm.Kind),
        AlarmAction.Activate => store.ActivateAlarm(command.Alarm, command.Shortage) ? [command.Alarm] : [],
        AlarmAction.Deactivate => store.DeactivateAlarm(command.Alarm) ? [command.Alarm] : [],
        _ => [], // etcd also ignores an unknown action.
    };

    private V3Result.LoggedIn LogIn(V3Command.Login login, TokenRecord token)
    {
        store.AddToken(BindToPassword(token, login.Caller.AuthRevision));
        return new V3Result.LoggedIn(login.Index);
    }

    /// <summary>The checks that etcd makes when it applies an entry. All others precede the proposal.</summary>
    private V3Error? FindDenial(V3Command command, ApplyRules rules)
    {
        var authorizer = new V3Authorizer(store.Auth, store.Leases, command.Caller, rules);
        return command switch
        {
            V3Command.Keys keys => authorizer.Check(keys.Request),
            V3Command.Revocation revocation => authorizer.CheckLease(revocation.Lease, isWrite: true),
            V3Command.AuthChange => authorizer.CheckRoot(),
            V3Command.Compaction or V3Command.Grant or V3Command.Checkpoint or V3Command.AlarmCommand or V3Command.Login
                or V3Command.Malformed => null,
        };
    }

    /// <summary>Each etcd 3.4 salts a password itself, so its successors have different hashes of it.</summary>
    /// <param name="token">The token, bound to the hash of the member that verified the password.</param>
    /// <param name="verifiedAt">The auth revision at which that was the user's password.</param>
    private TokenRecord BindToPassword(TokenRecord token, ulong verifiedAt) =>
        verifiedAt == store.Auth.Revision && store.Auth.Users.TryGetValue(token.User, out var user)
            ? token with { PasswordDigest = TokenRecord.DigestOf(user.PasswordHash) }
            : token;

    private V3Result ChangeAuth(V3AuthChange change, ApplyRules rules)
    {
        var (next, error) = V3AuthTransition.Of(store.Auth, change, hashPassword ?? (static _ => ""), rules);
        if (error is { } rejection)
        {
            return new V3Result.Rejected(rejection);
        }

        store.SetAuth(next);
        return new V3Result.Done(store.CurrentRevision);
    }
}
