using System.Collections.Immutable;
using Netcd.Configuration;
using Netcd.Mvcc.Commands;
using Netcd.Server.Compatibility.Checking;

namespace Netcd.Check;

/// <summary>Lists what this etcd allows its clients and netcd will refuse, each with a way to go on.</summary>
/// <remarks>netcd has the strictest rule of any etcd release. etcd has tightened its rules in patch releases.</remarks>
/// <param name="openCalls">The calls that the flags open to anybody.</param>
/// <param name="release">The release of this member; null if it does not respond.</param>
internal sealed class RightsCheck(ImmutableArray<string> openCalls, Version? release)
{
    private const string Login = "will need a login";
    private const string Root = "will need the role root";

    private static readonly FirstPatches CallsChecked = EtcdApplyRules.ChecksCalls;

    private static readonly (string Call, FirstPatches Since, string Change)[] Calls =
    [
        ("MemberList", CallsChecked, $"{Login}. Patroni before 4.1.1 lists the members without one, and would demote its primary"),
        ("LeaseKeepAlive", CallsChecked,
            $"{Login} and WRITE on the keys of the lease. Patroni before 4.1.1 does not log in again for it"),
        ("LeaseGrant", CallsChecked, Login),
        ("LeaseTimeToLive", CallsChecked, $"{Login}, and READ on the keys that it lists"),
        ("LeaseLeases", CallsChecked, $"{Login} and READ on the keys of all leases"),
        ("Status", EtcdApplyRules.ChecksMaintenanceCalls, $"{Login}: 'etcdctl endpoint status'"),
        ("Alarm", CallsChecked, $"{Login}, as in 'etcdctl endpoint health', and the role root to raise or disarm one"),
        ("Compact", CallsChecked, $"{Root}. The API server of Kubernetes compacts"),
        ("MoveLeader", EtcdApplyRules.ChecksMaintenanceCalls, Root),
    ];

    /// <summary>What no flag opens. Most of it is checked when an entry is applied, where all members must agree.</summary>
    private static readonly (FirstPatches Since, string Change)[] Permissions =
    [
        (CallsChecked, $"LeaseRevoke {Login}, also for a lease without keys (give the client a user)"),
        (CallsChecked, "a nested transaction will need the permissions of its operations (grant them before the swap)"),
        (EtcdApplyRules.ChecksTxnPuts,
            "a put in a transaction will need READ for prev_kv, and WRITE on all keys of its lease (grant them first)"),
        (EtcdApplyRules.ChecksOpenWatches,
            "a watch from a key onwards will need READ on all those keys (grant it, or watch a prefix)"),
        (EtcdApplyRules.ValidatesPermissions,
            "a permission with an empty key or range can no longer be granted (leave it out: it allows nothing)"),
    ];

    /// <summary>The oldest release that can have written the directory, if that is known. It stands in for an unknown one.</summary>
    public Version? Oldest { get; init; }

    public IEnumerable<CheckFinding> WithV3Auth(NetcdSettings settings)
    {
        yield return CheckFinding.Ok(
            "v3 authentication is on, and users, roles and passwords stay"
            + (release is null ? ". The release of etcd is unknown, so the list below is that of the oldest possible" : ""));
        foreach (var finding in OfRelease())
        {
            yield return finding;
        }

        yield return CheckFinding.Warning("a watch will be canceled when its user loses READ (revoke it after its last use)");
        if (settings.ServesV2)
        {
            yield return CheckFinding.Warning(
                "a change of /v2/members will need a v3 user with the role root (give the script that login)");
        }

        if (settings.ClientTls.ClientCertAuth)
        {
            yield return CheckFinding.Warning(
                "the certificate of a proxy that sets X-Forwarded-For or the like will be no user (let its clients log in, or remove "
                + "those headers in the proxy)");
        }
    }

    /// <summary>The rules that later releases of etcd have too.</summary>
    public IEnumerable<CheckFinding> OfRelease()
    {
        foreach (var (call, _, change) in Calls.Where(rule => IsBefore(rule.Since)))
        {
            yield return openCalls.Contains(call)
                ? CheckFinding.Ok($"{call} stays open to anybody")
                : CheckFinding.Warning($"{call} is open to anybody and {change} (to keep it open, add {call} to {V3Flags.OpenCalls})");
        }

        foreach (var (_, change) in Permissions.Where(rule => IsBefore(rule.Since)))
        {
            yield return CheckFinding.Warning(change);
        }
    }

    public IEnumerable<CheckFinding> WithV2Auth()
    {
        string[] closed = [.. ((string[])["Alarm", "Compact", "MoveLeader"]).Except(openCalls)];
        yield return CheckFinding.Warning(
            "only v2 authentication is on: v3 calls that change members, manage users, hash, defragment or save a snapshot will need a "
            + "v2 user with the role root (give etcdctl that login with --user)");
        if (closed.Length > 0)
        {
            yield return CheckFinding.Warning(
                $"so will {string.Join(", ", closed)}, except to list alarms (to keep them open, add them to {V3Flags.OpenCalls})");
        }
    }

    private bool IsBefore(FirstPatches since) => since.AreAfter(release ?? Oldest);
}
