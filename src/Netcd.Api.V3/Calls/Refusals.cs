using System.Diagnostics;
using Grpc.Core;
using Netcd.Mvcc;
using Netcd.Server.Membership;
using Netcd.Server.Proposals;

namespace Netcd.Api.V3.Calls;

/// <summary>What clients are told when a call is refused: etcd's codes and texts, by which they decide what to do.</summary>
internal static class Refusals
{
    public static RpcException Of(KeyError error) => error switch
    {
        KeyError.KeyNotFound => KeyNotFound(),
        KeyError.LeaseNotFound => New(StatusCode.NotFound, "requested lease not found"),
        KeyError.LeaseExists => New(StatusCode.FailedPrecondition, "lease already exists"),
        KeyError.LeaseTtlTooLarge => New(StatusCode.OutOfRange, "too large lease TTL"),
        KeyError.Compacted => New(StatusCode.OutOfRange, "mvcc: required revision has been compacted"),
        KeyError.FutureRevision => New(StatusCode.OutOfRange, "mvcc: required revision is a future revision"),
        KeyError.NoSpace => New(StatusCode.ResourceExhausted, "mvcc: database space exceeded"),
        KeyError.Corrupt => New(StatusCode.DataLoss, "corrupt cluster"),
        _ => throw new UnreachableException($"{error} has no text."),
    };

    /// <summary>For a request that did not get through the log in time, or not into it.</summary>
    public static RpcException Of(ProposalResult.Failed failed)
    {
        var code =
            failed == ProposalResult.TooLarge ? StatusCode.InvalidArgument
            : failed == ProposalResult.NoSpace ? StatusCode.ResourceExhausted
            : failed == ProposalResult.TooManyRequests ? StatusCode.Unknown // As etcd, which means another one.
            : StatusCode.Unavailable;
        return new RpcException(new Status(code, failed.Cause));
    }

    public static RpcException Of(MembershipResult.Failed failed) => failed.Failure switch
    {
        MembershipFailure.IdExists => New(StatusCode.FailedPrecondition, "member ID already exist"),
        MembershipFailure.IdNotFound or MembershipFailure.IdRemoved => New(StatusCode.NotFound, "member not found"),
        MembershipFailure.PeerUrlExists => New(StatusCode.FailedPrecondition, "Peer URLs already exists"),
        MembershipFailure.NotLearner => New(StatusCode.FailedPrecondition, "can only promote a learner member"),
        MembershipFailure.TooManyLearners => New(StatusCode.FailedPrecondition, "too many learner members in cluster"),
        MembershipFailure.NotEnoughStarted =>
            New(StatusCode.Unknown, "re-configuration failed due to not enough started members"), // As etcd, which means another one.
        MembershipFailure.Unhealthy => New(StatusCode.Unavailable, "unhealthy cluster"),
        MembershipFailure.BadPeerUrl => New(StatusCode.InvalidArgument, $"given member URLs are invalid: {failed.Explanation}"),
        MembershipFailure.TimedOut => Of(ProposalResult.TimedOut),
        MembershipFailure.Stopped => Of(ProposalResult.Stopped),
        MembershipFailure.NoSpace => Of(ProposalResult.NoSpace),
        _ => throw new UnreachableException($"{failed.Failure} has no text."),
    };

    /// <summary>For what etcd has and netcd lacks.</summary>
    /// <param name="name">Of a method, or a service.</param>
    public static RpcException NotYet(string name) => new(new Status(StatusCode.Unimplemented, $"netcd does not serve {name.TrimStart('/')} yet"));

    /// <summary>For clients that have a password: they go on without it.</summary>
    public static RpcException NoAuthentication() => New(StatusCode.FailedPrecondition, "authentication is not enabled");

    public static RpcException LoginFailed() =>
        New(StatusCode.InvalidArgument, "authentication failed, invalid user ID or password");

    /// <summary>For a token that counts no more, too: clients get another one.</summary>
    public static RpcException InvalidToken() => New(StatusCode.Unauthenticated, "invalid auth token");

    public static RpcException TooManyLogins() => New(StatusCode.ResourceExhausted, "too many requests");

    public static RpcException NoLeader() => New(StatusCode.Unavailable, "no leader");

    public static RpcException NotForLearners() => New(StatusCode.Unavailable, "rpc not supported for learner");

    public static RpcException InvalidMemberUrls() => New(StatusCode.InvalidArgument, "given member URLs are invalid");

    public static RpcException LearnerIsBehind() =>
        New(StatusCode.FailedPrecondition, "can only promote a learner member which is in sync with leader");

    public static RpcException NotTheLeader() => New(StatusCode.FailedPrecondition, "not leader");

    public static RpcException BadSuccessor() => New(StatusCode.FailedPrecondition, "bad leader transferee");

    public static RpcException HandOverLate() => New(StatusCode.Unknown, "request timed out, leader transfer took too long");

    public static RpcException PermissionDenied() => New(StatusCode.PermissionDenied, "permission denied");

    public static RpcException Malformed(string reason) =>
        new(new Status(StatusCode.Internal, $"grpc: error unmarshalling request: {reason}"));

    /// <summary>The message is that of Go's gRPC server.</summary>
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

    public static RpcException TooManyAlarms() => New(StatusCode.ResourceExhausted, "too many alarms; disarm some first");

    public static RpcException NoKey() => New(StatusCode.InvalidArgument, "key is not provided");

    public static RpcException KeyNotFound() => New(StatusCode.InvalidArgument, "key not found");

    public static RpcException ValueGiven() => New(StatusCode.InvalidArgument, "value is provided");

    public static RpcException LeaseGiven() => New(StatusCode.InvalidArgument, "lease is provided");

    public static RpcException TooManyOperations() => New(StatusCode.InvalidArgument, "too many operations in txn request");

    public static RpcException DuplicateKey() => New(StatusCode.InvalidArgument, "duplicate key given in txn request");

    public static RpcException InvalidSort() => New(StatusCode.InvalidArgument, "invalid sort option");

    public static RpcException InvalidAlarmAction() => New(StatusCode.InvalidArgument, "invalid alarm action");

    private static RpcException New(StatusCode code, string text) => new(new Status(code, $"etcdserver: {text}"));
}
