using Grpc.Core;
using Netcd.Client.V3.Connections;

namespace Netcd.Client.V3.Tests;

/// <summary>Which failed requests are repeated, and which writes have an unknown outcome.</summary>
public sealed class RetryRulesTests
{
    private static readonly Status Reset = new(StatusCode.Internal, "connection reset", new IOException());
    private static readonly Status TimedOut = new(StatusCode.Unavailable, "etcdserver: request timed out");
    private static readonly Status NoLeader = new(StatusCode.Unavailable, V3Errors.NoLeader);
    private static readonly Status Learner = new(StatusCode.FailedPrecondition, V3Errors.Learner);
    private static readonly Status Denied = new(StatusCode.PermissionDenied, V3Errors.PermissionDenied);
    private static readonly Status Failed = new(StatusCode.Unknown, "something has failed");
    private static readonly Status Deposed = new(StatusCode.Unknown, "not a primary lessor");
    private static readonly Status DiskFull = new(StatusCode.ResourceExhausted, "etcdserver: no space left on the device");
    private static readonly Status OverQuota = new(StatusCode.ResourceExhausted, "etcdserver: mvcc: database space exceeded");
    private static readonly Status Busy = new(StatusCode.ResourceExhausted, "etcdserver: too many requests");
    private static readonly Status TooLargeToSend = new(StatusCode.ResourceExhausted, "grpc: trying to send message larger than max");
    private static readonly Status TooLargeToRead = new(StatusCode.ResourceExhausted, "grpc: received message larger than max");
    private static readonly Status Corrupt = new(StatusCode.DataLoss, "etcdserver: corrupt cluster");
    private static readonly Status Unreadable = new(StatusCode.DataLoss, "a value cannot be read");
    private static readonly Status WrongPassword = new(StatusCode.InvalidArgument, UserToken.LoginFailed);

    private static readonly RpcPolicy Write = RpcPolicy.Write;
    private static readonly RpcPolicy Read = RpcPolicy.Read;
    private static readonly RpcPolicy Renewal = Read with { RetriesMemberFaults = true };

    private static readonly RetryVerdict Repeated = new(RetryLimit.UntilTimeout, IsTransient: true, MayHaveBeenApplied: false);
    private static readonly RetryVerdict TriesOthers = Repeated with { Retry = RetryLimit.OncePerMember };
    private static readonly RetryVerdict Refused = new(RetryLimit.Never, IsTransient: false, MayHaveBeenApplied: false);
    private static readonly RetryVerdict Unknown = Refused with { MayHaveBeenApplied = true };
    private static readonly RetryVerdict UnknownAndMovesOn = Unknown with { IsTransient = true };

    private static readonly Dictionary<string, (Status, RpcPolicy, Delivery, RetryVerdict)> Table = new()
    {
        ["a write that was not sent"] = (Reset, Write, Delivery.Unsent, Repeated),
        ["a write whose connection broke"] = (Reset, Write, Delivery.Sent, UnknownAndMovesOn),
        ["a write that timed out in the member"] = (TimedOut, Write, Delivery.Sent, UnknownAndMovesOn),
        ["a write that lost its leader"] = (NoLeader, Write, Delivery.Sent, UnknownAndMovesOn),
        ["a write that required a leader"] = (NoLeader, Write with { RequiresLeader = true }, Delivery.Sent, Repeated),
        ["a write that had a leader and timed out"] = (TimedOut, Write with { RequiresLeader = true }, Delivery.Sent, UnknownAndMovesOn),
        ["a write at a learner"] = (Learner, Write, Delivery.Sent, TriesOthers),
        ["a write without permission"] = (Denied, Write, Delivery.Sent, Refused),
        ["a write at a full disk"] = (DiskFull, Write, Delivery.Sent, Refused),
        ["a write at a busy member"] = (Busy, Write, Delivery.Sent, Refused),
        ["a write over the quota, which etcd applies"] = (OverQuota, Write, Delivery.Sent, Unknown),
        ["a write with an unexplained error"] = (Failed, Write, Delivery.Sent, Unknown),
        ["a write that is too large for the client to send"] = (TooLargeToSend, Write, Delivery.Unsent, Refused),
        ["a write whose response is too large for the member"] = (TooLargeToSend, Write, Delivery.Sent, Unknown),
        ["a write whose response is too large for the client"] = (TooLargeToRead, Write, Delivery.Executed, Unknown),
        ["a write that is too large for the member"] = (TooLargeToRead, Write, Delivery.Sent, Refused),
        ["a write under a corruption alarm"] = (Corrupt, Write, Delivery.Sent, Refused),
        ["a write whose previous value is unreadable"] = (Unreadable, Write, Delivery.Sent, Unknown),
        ["a read whose connection broke"] = (Reset, Read, Delivery.Executed, Repeated),
        ["a read without a leader"] = (NoLeader, Read, Delivery.Sent, Repeated),
        ["a read that asks whether there is a leader"] =
            (NoLeader, Read with { FailsWithoutLeader = true }, Delivery.Sent, Refused with { IsTransient = true }),
        ["a read at a deposed leader"] = (Deposed, Read, Delivery.Sent, Repeated),
        ["a read with an unexplained error"] = (Failed, Read, Delivery.Sent, Refused),
        ["a login at a full disk"] = (DiskFull, Read, Delivery.Sent, TriesOthers),
        ["a renewal at a full disk"] = (DiskFull, Renewal, Delivery.Sent, Repeated),
        ["a renewal with an unexplained error"] = (Failed, Renewal, Delivery.Sent, Repeated),
        ["a renewal without permission"] = (Denied, Renewal, Delivery.Sent, Refused),
        ["a renewal with a wrong password"] = (WrongPassword, Renewal, Delivery.Sent, Refused),
    };

    public static TheoryData<string> Cases => [.. Table.Keys];

    [Theory]
    [MemberData(nameof(Cases))]
    public void A_request_is_repeated_only_if_that_is_safe_and_may_help(string name)
    {
        var (failure, policy, delivery, verdict) = Table[name];

        Assert.Equal(verdict, RetryRules.Classify(failure, policy, delivery, hasPasswordProvider: false));
    }

    [Fact]
    public void Only_a_renewal_waits_for_the_provider_to_get_the_new_password()
    {
        Assert.Equal(Repeated, RetryRules.Classify(WrongPassword, Renewal, Delivery.Sent, hasPasswordProvider: true));
        Assert.Equal(Refused, RetryRules.Classify(WrongPassword, Read, Delivery.Sent, hasPasswordProvider: true));
    }
}
