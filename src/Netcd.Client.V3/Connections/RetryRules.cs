using Grpc.Core;

namespace Netcd.Client.V3.Connections;

/// <summary>How far a request got before its attempt failed.</summary>
internal enum Delivery
{
    /// <summary>It was never written to a connection.</summary>
    Unsent,

    /// <summary>The member may have received it.</summary>
    Sent,

    /// <summary>The member has begun a response message, which it does only for a request that it has executed.</summary>
    Executed,
}

/// <summary>Whether a request is repeated after a failed attempt.</summary>
internal enum RetryLimit
{
    Never,

    /// <summary>Each other member gets one try. If none can serve the request, the caller learns why at once.</summary>
    OncePerMember,

    UntilTimeout,
}

/// <summary>What follows from a failed attempt.</summary>
/// <param name="Retry">Whether the request is repeated.</param>
/// <param name="IsTransient">Whether the member could not serve, so that the client moves on to the next.</param>
/// <param name="MayHaveBeenApplied">Whether the request is a write whose outcome is unknown.</param>
internal readonly record struct RetryVerdict(RetryLimit Retry, bool IsTransient, bool MayHaveBeenApplied);

/// <summary>Decides whether a request that has failed may be repeated. Pure functions.</summary>
/// <remarks>
/// A write is repeated only if it was not sent, or if the member refused it before it could be applied. One such refusal is left to
/// <see cref="FailoverInvoker"/>, because it needs a new login: the refusal of a token.
/// </remarks>
internal static class RetryRules
{
    /// <summary>etcd sends this with the status Unknown when its leader is being deposed, or has not taken over the leases yet.</summary>
    private const string NotPrimaryLessor = "not a primary lessor";

    /// <summary>How a netcd member with a full disk refuses what needs a log entry, such as a login.</summary>
    private const string DiskFull = "etcdserver: no space left on the device";

    public static RetryVerdict Classify(Status failure, RpcPolicy policy, Delivery delivery, bool hasPasswordProvider)
    {
        var isUnfit = IsUnfitMember(failure, policy);

        // The cluster and the provider do not get a new password at the same moment.
        var awaitsPassword = hasPasswordProvider && failure.Detail == UserToken.LoginFailed;
        var isTransient = IsTransient(failure) || isUnfit || (policy.RetriesMemberFaults && (IsMemberFault(failure) || awaitsPassword));
        if (!policy.IsIdempotent && delivery != Delivery.Unsent && !IsRefusedBeforeProposal(failure, policy)
            && (isTransient || delivery == Delivery.Executed || MayFollowWrite(failure)))
        {
            return new RetryVerdict(RetryLimit.Never, isTransient, MayHaveBeenApplied: true);
        }

        var retry = !isTransient || (policy.FailsWithoutLeader && failure.Detail == V3Errors.NoLeader) ? RetryLimit.Never
            : isUnfit ? RetryLimit.OncePerMember
            : RetryLimit.UntilTimeout;
        return new RetryVerdict(retry, isTransient, MayHaveBeenApplied: false);
    }

    /// <summary>Returns whether the failure came from the connection or from a member that cannot serve now.</summary>
    public static bool IsTransient(Status failure) =>
        failure.StatusCode is StatusCode.Unavailable or StatusCode.Cancelled or StatusCode.DeadlineExceeded
        || failure.DebugException is HttpRequestException or IOException or OperationCanceledException or ObjectDisposedException
        || failure.Detail.Contains(NotPrimaryLessor, StringComparison.Ordinal);

    /// <summary>Returns whether the member failed or is overloaded, as opposed to refusing the request or its user.</summary>
    public static bool IsMemberFault(Status failure) =>
        failure.StatusCode is StatusCode.Unknown or StatusCode.Internal or StatusCode.ResourceExhausted;

    /// <summary>Returns whether waiting will not help at this member, although another may serve the request.</summary>
    private static bool IsUnfitMember(Status failure, RpcPolicy policy) => failure.Detail == V3Errors.Learner
        || (policy is { IsIdempotent: true, RetriesMemberFaults: false } && failure.Detail.StartsWith(DiskFull, StringComparison.Ordinal));

    /// <summary>Unless the request requires a leader, a member may also report "no leader" after it has proposed the write.</summary>
    private static bool IsRefusedBeforeProposal(Status failure, RpcPolicy policy) =>
        failure.Detail == V3Errors.Learner || (policy.RequiresLeader && failure.Detail == V3Errors.NoLeader);

    /// <summary>Returns whether a member may send this error after it has applied the write.</summary>
    private static bool MayFollowWrite(Status failure) => failure.StatusCode switch
    {
        StatusCode.Unknown or StatusCode.Internal => true,

        // An etcd applies the put that exceeds its quota. The other two are responses that are too large.
        StatusCode.ResourceExhausted => failure.Detail == "etcdserver: mvcc: database space exceeded"
            || failure.Detail.Contains("trying to send message larger than max", StringComparison.Ordinal)
            || failure.Detail.Contains("its writes were applied", StringComparison.Ordinal),

        // A value for the response could not be read.
        StatusCode.DataLoss => failure.Detail != "etcdserver: corrupt cluster",
        _ => false,
    };
}
