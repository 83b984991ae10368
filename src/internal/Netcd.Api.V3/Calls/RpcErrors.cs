using System.Diagnostics;
using Grpc.Core;
using Netcd.Mvcc;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Proposals;
using Netcd.Server.State;

namespace Netcd.Api.V3.Calls;

/// <summary>The errors of the v3 API, with etcd's status codes and messages. Clients match on both.</summary>
internal static class RpcErrors
{
    /// <summary>After a compaction clients try again, and get a newer result or learn that their revision is compacted.</summary>
    /// <remarks>If the peers have a damaged value, the same code sends clients to them.</remarks>
    public static RpcException Of(ValueUnavailableException failure, bool isRepaired) =>
        new(new Status(failure.IsCompacted || isRepaired ? StatusCode.Unavailable : StatusCode.DataLoss, $"netcd: {failure.Message}"));

    public static RpcException Of(V3Error error) => error switch
    {
        V3Error.KeyNotFound => KeyNotFound(),
        V3Error.LeaseNotFound => New(StatusCode.NotFound, "requested lease not found"),
        V3Error.LeaseExists => New(StatusCode.FailedPrecondition, "lease already exists"),
        V3Error.LeaseTtlTooLarge => New(StatusCode.OutOfRange, "too large lease TTL"),
        V3Error.Compacted => New(StatusCode.OutOfRange, "mvcc: required revision has been compacted"),
        V3Error.FutureRevision => New(StatusCode.OutOfRange, "mvcc: required revision is a future revision"),
        V3Error.NoSpace => New(StatusCode.ResourceExhausted, "mvcc: database space exceeded"),
        V3Error.Corrupt => New(StatusCode.DataLoss, "corrupt cluster"),
        V3Error.UserNameEmpty => New(StatusCode.InvalidArgument, "user name is empty"),
        V3Error.PermissionDenied => PermissionDenied(),
        V3Error.AuthRevisionOld => New(StatusCode.InvalidArgument, "revision of auth store is old"),
        V3Error.UserNotFound => New(StatusCode.FailedPrecondition, "user name not found"),
        V3Error.UserExists => New(StatusCode.FailedPrecondition, "user name already exists"),
        V3Error.RootUserMissing => New(StatusCode.FailedPrecondition, "root user does not exist"),
        V3Error.RootRoleMissing => New(StatusCode.FailedPrecondition, "root user does not have root role"),
        V3Error.InvalidAuthManagement => New(StatusCode.InvalidArgument, "invalid auth management"),
        V3Error.NoPasswordUser =>
            new(new Status(StatusCode.Unknown, "auth: authentication failed, password was given for no password user")),
        V3Error.RoleNameEmpty => New(StatusCode.InvalidArgument, "role name is empty"),
        V3Error.RoleNotFound => New(StatusCode.FailedPrecondition, "role name not found"),
        V3Error.RoleExists => New(StatusCode.FailedPrecondition, "role name already exists"),
        V3Error.RoleNotGranted => New(StatusCode.FailedPrecondition, "role is not granted to the user"),
        V3Error.PermissionNotGiven => New(StatusCode.InvalidArgument, "permission not given"),
        V3Error.PermissionNotGranted => New(StatusCode.FailedPrecondition, "permission is not granted to the role"),
        _ => throw new UnreachableException($"{error} has no text."),
    };

    /// <summary>Maps a proposal that was rejected or was not applied in time.</summary>
    public static RpcException Of(ProposalResult.Failed failed)
    {
        var code =
            failed == ProposalResult.TooLarge ? StatusCode.InvalidArgument
            : failed == ProposalResult.NoSpace || failed.IsOverQuota ? StatusCode.ResourceExhausted
            : failed == ProposalResult.TooManyRequests ? StatusCode.Unknown // As in etcd, although it intends another code.
            : StatusCode.Unavailable;
        return new RpcException(new Status(code, failed.Cause));
    }

    public static void ThrowIfFailed(ProposalResult.Failed? failed)
    {
        if (failed is not null)
        {
            throw Of(failed);
        }
    }

    public static RpcException Of(MembershipResult.Failed failed) => failed.Failure switch
    {
        MembershipFailure.IdExists => New(StatusCode.FailedPrecondition, "member ID already exist"),
        MembershipFailure.IdNotFound or MembershipFailure.IdRemoved => New(StatusCode.NotFound, "member not found"),
        MembershipFailure.PeerUrlExists => New(StatusCode.FailedPrecondition, "Peer URLs already exists"),
        MembershipFailure.NotLearner => New(StatusCode.FailedPrecondition, "can only promote a learner member"),
        MembershipFailure.LearnerNotReady =>
            New(StatusCode.FailedPrecondition, "can only promote a learner member which is in sync with leader"),
        MembershipFailure.TooManyLearners => New(StatusCode.FailedPrecondition, "too many learner members in cluster"),
        MembershipFailure.NotEnoughStarted =>
            // As in etcd, although it intends another code.
            New(StatusCode.Unknown, "re-configuration failed due to not enough started members"),
        MembershipFailure.Unhealthy => New(StatusCode.Unavailable, "unhealthy cluster"),
        MembershipFailure.BadPeerUrl => InvalidMemberUrls(),
        MembershipFailure.UnsafeMove => New(StatusCode.FailedPrecondition, "the move could cost the quorum"),
        MembershipFailure.TimedOut => Of(ProposalResult.TimedOut),
        MembershipFailure.Stopped => Of(ProposalResult.Stopped),
        MembershipFailure.NoSpace => Of(ProposalResult.NoSpace),
        _ => throw new UnreachableException($"{failed.Failure} has no text."),
    };

    /// <summary>Converts a failure within Lock or Election. etcd keeps its message, but not its code.</summary>
    public static RpcException WithUnknownCode(RpcException failure) => new(new Status(StatusCode.Unknown, failure.Status.Detail));

    public static RpcException LockSessionExpired() => new(new Status(StatusCode.Unknown, "mutex: session is expired"));

    public static RpcException NotElectionLeader() => new(new Status(StatusCode.Unknown, "election: not leader"));

    public static RpcException NoElectionLeader() => new(new Status(StatusCode.Unknown, "election: no leader"));

    public static RpcException LeaderKeyMissing() => new(new Status(StatusCode.Unknown, "\"leader\" field must be provided"));

    /// <summary>Creates the error for a login while authentication is disabled. Clients then continue without credentials.</summary>
    public static RpcException AuthNotEnabled() => New(StatusCode.FailedPrecondition, "authentication is not enabled");

    public static RpcException AuthWasEnabled() =>
        New(StatusCode.Unavailable, "authentication was enabled; log in and open the stream again");

    public static RpcException LoginFailed() =>
        New(StatusCode.InvalidArgument, "authentication failed, invalid user ID or password");

    /// <summary>Creates the error for a login at a member that has only the public key for JWTs.</summary>
    public static RpcException VerifyOnlyKey() => new(new Status(StatusCode.Unknown, "auth: token signing attempted with verify-only key"));

    /// <summary>Creates the error for an invalid or expired token. Clients then request a new one.</summary>
    public static RpcException InvalidToken() => New(StatusCode.Unauthenticated, "invalid auth token");

    /// <summary>Creates the error for a client beyond its limit. etcd's clients report this code; they would retry 14 at once.</summary>
    public static RpcException OverLimit(string refusal) => new(new Status(StatusCode.ResourceExhausted, refusal));

    public static RpcException TooManyLogins() => New(StatusCode.ResourceExhausted, "too many requests");

    public static RpcException PasswordTooLong() => new(new Status(StatusCode.Unknown, "bcrypt: password length exceeds 72 bytes"));

    public static RpcException UserTakesNoPassword() => New(
        StatusCode.FailedPrecondition,
        "the user was added with --no-password, and can have none; delete the user, add it with a password, and grant its roles again");

    public static RpcException NameTooLong(int bytesMax) =>
        New(StatusCode.InvalidArgument, $"user or role name is longer than {bytesMax} bytes");

    public static RpcException TooManyUsersAndRoles(long bytesMax) =>
        New(StatusCode.ResourceExhausted, $"users and roles would take more than {bytesMax >> 20} MiB; delete some first");

    public static RpcException NotReady(string message) => new(new Status(StatusCode.Unavailable, message));

    public static RpcException NoLeader() => New(StatusCode.Unavailable, "no leader");

    /// <summary>Go's client tries its next endpoint only if the code is that of its own release.</summary>
    public static RpcException NotSupportedForLearner(EtcdFeatures features) =>
        New(features.HasNewLearnerError ? StatusCode.FailedPrecondition : StatusCode.Unavailable, "rpc not supported for learner");

    public static RpcException InvalidMemberUrls() => New(StatusCode.InvalidArgument, "given member URLs are invalid");

    public static RpcException NotLeader() => New(StatusCode.FailedPrecondition, "not leader");

    public static RpcException BadLeaderTransferee() => New(StatusCode.FailedPrecondition, "bad leader transferee");

    public static RpcException LeaderTransferTimedOut() => New(StatusCode.Unknown, "request timed out, leader transfer took too long");

    public static RpcException PermissionDenied() => New(StatusCode.PermissionDenied, "permission denied");

    public static RpcException Malformed(string reason) =>
        new(new Status(StatusCode.Internal, $"grpc: error unmarshalling request: {reason}"));

    /// <summary>Creates the error for an oversized request, with the message of Go's gRPC server.</summary>
    public static RpcException RequestTooLarge(long bytes, int bytesMax) =>
        new(new Status(StatusCode.ResourceExhausted, $"grpc: received message larger than max ({bytes} vs. {bytesMax})"));

    public static RpcException ResponseTooLarge(long bytes) =>
        new(new Status(StatusCode.ResourceExhausted, $"grpc: trying to send message larger than max ({bytes} vs. {int.MaxValue})"));

    public static RpcException RequestNeedsTooMuchMemory(long bytes, long bytesMax) => New(
        StatusCode.ResourceExhausted,
        $"too little memory to decode the request ({bytes} vs. {bytesMax} bytes); split it, or give the member more memory");

    public static RpcException RequestMemoryInUse() =>
        New(StatusCode.Unavailable, "too little memory for so many large requests at once, try again later");

    public static RpcException TxnScansTooMuch() =>
        New(StatusCode.ResourceExhausted, "the compares and deletes of the txn request cover too many keys; split it");

    public static RpcException TxnReadsTooMuch(bool wasApplied) => New(
        StatusCode.ResourceExhausted,
        $"the ranges of the txn request read too many keys{(wasApplied ? "; its writes were applied" : "")}; read them separately");

    public static RpcException TxnRangeSkipped(V3Error error) => New(
        StatusCode.Unknown,
        $"the writes of the txn request were applied, but a range in it failed: {Of(error).Status.Detail}; read the keys again");

    public static RpcException NoDowngradeJob() => New(StatusCode.FailedPrecondition, "no inflight downgrade job");

    public static RpcException DowngradeInProgress() => New(StatusCode.FailedPrecondition, "cluster has a downgrade job in progress");

    public static RpcException WrongDowngradeVersionFormat() => New(StatusCode.InvalidArgument, "wrong downgrade target version format");

    public static RpcException InvalidDowngradeTarget() => New(StatusCode.InvalidArgument, "invalid downgrade target version");

    public static RpcException DowngradeNotSupported() => New(
        StatusCode.Unimplemented,
        "netcd does not lower the cluster version; restore a snapshot into a new cluster, which is at 3.4 with --dialect 3.4");

    public static RpcException RangeStreamSorts() =>
        new(new Status(StatusCode.Unimplemented, "RangeStream does not support custom sort orders"));

    public static RpcException RangeStreamFilters() =>
        new(new Status(StatusCode.Unimplemented, "RangeStream does not support revision filters"));

    public static RpcException TooManyAlarms() => New(StatusCode.ResourceExhausted, "too many alarms; disarm some first");

    public static RpcException EmptyKey() => New(StatusCode.InvalidArgument, "key is not provided");

    public static RpcException KeyNotFound() => New(StatusCode.InvalidArgument, "key not found");

    public static RpcException ValueProvided() => New(StatusCode.InvalidArgument, "value is provided");

    public static RpcException LeaseProvided() => New(StatusCode.InvalidArgument, "lease is provided");

    public static RpcException TooManyOperations() => New(StatusCode.InvalidArgument, "too many operations in txn request");

    public static RpcException DuplicateKey() => New(StatusCode.InvalidArgument, "duplicate key given in txn request");

    public static RpcException KeptFieldOfDeletedKey() => New(
        StatusCode.InvalidArgument,
        "a put with ignore_value or ignore_lease follows a delete of its key in the txn request; give the value and the lease");

    public static RpcException InvalidSort() => New(StatusCode.InvalidArgument, "invalid sort option");

    public static RpcException InvalidAlarmAction() => New(StatusCode.InvalidArgument, "invalid alarm action");

    private static RpcException New(StatusCode code, string text) => new(new Status(code, $"etcdserver: {text}"));
}
