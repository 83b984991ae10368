using Netcd.Mvcc;
using Netcd.Server.Cluster;
using Netcd.Store.V2;

namespace Netcd.Server.Proposals;

/// <summary>The result of a proposal.</summary>
public closed record ProposalResult
{
    /// <summary>A v2 command is committed, durable and applied. The store may still have rejected it.</summary>
    public sealed record V2Applied(V2WriteResult Result) : ProposalResult;

    /// <summary>A v3 request is committed, durable and applied. The store may still have rejected it.</summary>
    public sealed record V3Applied(V3Result Result) : ProposalResult;

    /// <summary>The proposal is committed, durable and applied, and has no result value.</summary>
    public sealed record Completed : ProposalResult;

    /// <summary>A membership change is committed and durable. It may still have been rejected.</summary>
    public sealed record ConfChangeApplied(MembershipResult Result) : ProposalResult;

    /// <summary>The applier could not decode the request, so it was not proposed.</summary>
    public sealed record Malformed(string Reason) : ProposalResult;

    /// <summary>The proposal timed out, or the member could not accept it. It may still be committed later.</summary>
    /// <param name="Cause">etcd's error message.</param>
    public sealed record Failed(string Cause) : ProposalResult
    {
        /// <summary>Whether netcd has refused to propose it, for a cause that etcd does not have and that the client must see.</summary>
        public bool IsRefusal { get; init; }

        /// <summary>Whether the cause is the quota of a prefix or of the v3 store, which no retry changes.</summary>
        public bool IsOverQuota { get; init; }
    }

    public static readonly Completed Done = new();

    public static readonly Failed TimedOut = new("etcdserver: request timed out");

    public static readonly Failed TimedOutByLeaderFailure =
        new("etcdserver: request timed out, possibly due to previous leader failure");

    public static readonly Failed TimedOutByLostConnection =
        new("etcdserver: request timed out, possibly due to connection lost");

    public static readonly Failed Stopped = new("etcdserver: server stopped");

    public static readonly Failed TooManyRequests = new("etcdserver: too many requests");

    public static readonly Failed TooLarge = new("etcdserver: request is too large");

    public static readonly Failed NoSpace =
        new("etcdserver: no space left on the device of the data directory; free some, and writes resume automatically");

    public static readonly Failed DiskStalled =
        new("etcdserver: the disk of this member does not respond; use another member") { IsRefusal = true };

    public static readonly Failed BackendFailed =
        new("etcdserver: this member cannot write its db; use another member") { IsRefusal = true };

    public static readonly Failed UnknownMethod = new("etcdserver: unknown method");
}
