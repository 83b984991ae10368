using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Leases;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Auth;

/// <summary>Checks a caller's permissions, by default with the strictest rule of any etcd release. A check returns null to allow.</summary>
/// <remarks>The same checks run before a proposal and when its entry is applied. While authentication is off, all of them pass.</remarks>
public readonly struct V3Authorizer(V3AuthState auth, LeaseTable leases, V3Identity caller, ApplyRules rules = default)
{
    /// <summary>Requires credentials. As in etcd, the name in a certificate need not be a user's.</summary>
    public V3Error? CheckUser() => auth.IsEnabled && caller.User is null ? V3Error.UserNameEmpty : null;

    /// <summary>Requires the role root. As in etcd, the caller's auth revision does not matter.</summary>
    public V3Error? CheckRoot() =>
        !auth.IsEnabled ? null
        : string.IsNullOrEmpty(caller.User) ? V3Error.UserNameEmpty
        : auth.PermissionsOf(caller.User) is not { } user ? V3Error.UserNotFound
        : user.IsRoot ? null
        : V3Error.PermissionDenied;

    /// <summary>Requires the role root, or one of these. As for keys, a JWT from before a change of users does not prove those.</summary>
    public V3Error? CheckRootOr(IReadOnlyList<string> roles) =>
        CheckRoot() is not V3Error.PermissionDenied and var verdict ? verdict
        : !auth.Users[caller.User!].Roles.Any(roles.Contains) ? V3Error.PermissionDenied // CheckRoot has found the user.
        : caller.AuthRevision < auth.Revision ? V3Error.AuthRevisionOld
        : null;

    public V3Error? CheckRead(KeyRange keys) => CheckKeys(keys, isWrite: false);

    /// <summary>Checks a key request. A transaction needs the permissions of both branches, at every level.</summary>
    public V3Error? Check(MvccRequest request) => auth.IsEnabled ? Check(request, request is TxnRequest ? [] : null) : null;

    /// <summary>Denies a writing transaction on which an etcd's verdict is not certain. Call it only before a proposal.</summary>
    /// <remarks>
    /// A range that ends before its key is empty, and needs the permission on that key. etcd looks for it in a tree. It gives up at a
    /// permission that lies between the end and the key, if the shape of the tree puts one in its way.
    /// </remarks>
    public V3Error? CheckInvertedRanges(MvccRequest request) =>
        auth.IsEnabled && request is TxnRequest { IsReadOnly: false } && auth.Users.TryGetValue(caller.User ?? "", out var user)
            && !user.IsRoot && SpansPermission(request, user)
            ? V3Error.PermissionDenied
            : null;

    /// <summary>Requires a permission on every key that is attached to a lease.</summary>
    public V3Error? CheckLease(long id, bool isWrite)
    {
        if (CheckRoot() is null && !(rules.HasFlag(ApplyRules.ChecksRootRevision) && caller.AuthRevision < auth.Revision))
        {
            return null;
        }

        // One step covers all keys within an interval of the caller's permissions.
        for (byte[]? from = []; from is not null && leases.FindKeyFrom(id, from) is { } key;)
        {
            if (CheckKeys(KeyRange.Of(key), isWrite) is { } error)
            {
                return error;
            }

            var user = FindPermissions()!; // CheckKeys has found the user.
            (isWrite ? user.Writable : user.Readable).TryFind(key.Span, out from);
        }

        return null;
    }

    private V3Error? Check(MvccRequest request, HashSet<long>? checkedLeases) => request switch
    {
        RangeRequest range => CheckRead(range.Keys),
        PutRequest put => CheckKeys(KeyRange.Of(put.Key), isWrite: true)
            ?? (put.Lease != 0 && checkedLeases?.Add(put.Lease) != false ? CheckLease(put.Lease, isWrite: true) : null)
            ?? (put.WithPrevious ? CheckRead(KeyRange.Of(put.Key)) : null),
        DeleteRangeRequest delete => CheckKeys(delete.Keys, isWrite: true) ?? (delete.WithPrevious ? CheckRead(delete.Keys) : null),
        TxnRequest txn => CheckTxn(txn, checkedLeases),
        EmptyRequest => null,
    };

    private V3Error? CheckTxn(TxnRequest txn, HashSet<long>? checkedLeases)
    {
        V3Error? error = null;
        foreach (var compare in txn.Compares)
        {
            error ??= CheckRead(compare.Keys);
        }

        foreach (var operation in txn.Operations)
        {
            error ??= operation switch
            {
                TxnRequest when rules.HasFlag(ApplyRules.SkipsNestedPermissions) => null,
                PutRequest put when rules.HasFlag(ApplyRules.SkipsTxnPutPermissions) => CheckKeys(KeyRange.Of(put.Key), isWrite: true),
                _ => Check(operation, checkedLeases),
            };
        }

        return error;
    }

    private bool SpansPermission(MvccRequest request, V3User user)
    {
        if (request is not TxnRequest txn)
        {
            return ((request as RangeRequest)?.Keys ?? (request as DeleteRangeRequest)?.Keys) is { } keys && SpansPermission(keys, user);
        }

        var spans = false;
        foreach (var compare in txn.Compares)
        {
            spans |= SpansPermission(compare.Keys, user);
        }

        foreach (var operation in txn.Operations)
        {
            spans |= SpansPermission(operation, user);
        }

        return spans;
    }

    /// <summary>Whether the range is inverted, and one of the user's permissions lies between its end and its key.</summary>
    private bool SpansPermission(KeyRange keys, V3User user) =>
        !keys.IsOneKey && !keys.IsOpen && keys.End.Span.SequenceCompareTo(keys.Key.Span) < 0
        && auth.HasPermissionWithin(user, new KeyRange(keys.End, keys.Key));

    private V3AuthState.UserPermissions? FindPermissions() => auth.PermissionsOf(caller.User ?? "") is var user
        && rules.HasFlag(ApplyRules.HonorsEmptyKeys) ? user?.WithEmptyKeys ?? user : user;

    private V3Error? CheckKeys(KeyRange keys, bool isWrite) =>
        !auth.IsEnabled ? null
        : caller.AuthRevision == 0 ? V3Error.UserNameEmpty
        : caller.AuthRevision < auth.Revision ? V3Error.AuthRevisionOld
        : FindPermissions() is not { } user ? V3Error.PermissionDenied
        : user.IsRoot || (isWrite ? user.Writable : user.Readable).Contains(keys) ? null
        : V3Error.PermissionDenied;
}
