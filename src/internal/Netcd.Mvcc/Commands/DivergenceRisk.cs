using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Commands;

/// <summary>A request that netcd keeps out of the log, but that an etcd may propose. Members may then apply it differently.</summary>
/// <param name="Request">The request, as a noun phrase.</param>
/// <param name="Remedy">How to avoid it, as an imperative.</param>
public sealed record DivergenceRisk(string Request, string Remedy)
{
    /// <summary>Lists the risks of a mixed cluster.</summary>
    /// <param name="etcds">The releases of its etcds.</param>
    /// <param name="hasAuth">Whether v3 authentication is on.</param>
    /// <param name="txnOpsMax">Their <c>--max-txn-ops</c>; 0 if it is not known.</param>
    public static IReadOnlyList<DivergenceRisk> Of(IReadOnlyList<Version> etcds, bool hasAuth, int txnOpsMax)
    {
        if (etcds.Min() is not { } oldest)
        {
            return [];
        }

        var rules = etcds.Select(EtcdApplyRules.Of).Distinct().ToList();
        (bool Exists, DivergenceRisk Risk)[] all =
        [
            (rules.Count > 1, new("a request that only some of these etcd releases refuse", "run one release of etcd")),
            (oldest.Minor < 7, new(
                "a writing transaction with a range at a negative, compacted or future revision", "read that range separately")),
            (oldest.Minor < 6, new("a write while NOSPACE and CORRUPT overlap", "stop the clients until both alarms are disarmed")),
            (oldest.Minor < 5, new("a password of more than 72 bytes", "choose a shorter one")),
            (txnOpsMax > MvccRequestCodec.TxnDepthMax, new(
                $"transactions that are nested more than {MvccRequestCodec.TxnDepthMax} deep", "lower --max-txn-ops to that number")),
            (hasAuth && oldest.Minor < 6, new("a request without the permission during an alarm", "disarm an alarm soon")),
            (hasAuth, new(
                "a grant that lowers one of several permissions on one start key, in a role of more than "
                    + $"{etcds.Min(GoPermissionSort.StableCountMax)}",
                "revoke the permission first")),
            (hasAuth && oldest.Minor < 7, new(
                "a user's writing transaction with a range that the user may not read", "grant the permission to read it")),
            (hasAuth, new("a user's writing transaction with a range that ends before its key", "leave that range out")),
            (hasAuth && rules.Exists(static one => one.HasFlag(ApplyRules.StoresInvalidPermissions)), new(
                "a write of a user who has a permission with an empty key or range", "revoke that permission")),
        ];
        return [.. all.Where(static one => one.Exists).Select(static one => one.Risk)];
    }
}
