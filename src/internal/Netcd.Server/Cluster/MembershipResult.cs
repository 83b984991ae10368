namespace Netcd.Server.Cluster;

/// <summary>The result of a membership change.</summary>
public closed record MembershipResult
{
    /// <summary>The change was applied. Holds the member as it is now, or as it was before its removal.</summary>
    public sealed record Done(MemberRecord Member) : MembershipResult;

    /// <summary>The change had no effect, unless the failure is <see cref="MembershipFailure.TimedOut"/>.</summary>
    public sealed record Failed(MembershipFailure Failure) : MembershipResult
    {
        /// <summary>For the operator: why the change was rejected and what to do. Null if etcd's message is enough.</summary>
        public string? Explanation { get; init; }

        /// <summary>Whether etcd would have made the change, so that no client expects its message here.</summary>
        public bool IsStricterThanEtcd { get; init; }
    }
}
