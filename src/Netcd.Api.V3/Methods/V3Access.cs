namespace Netcd.Api.V3.Methods;

/// <summary>
/// The access rule of a request: who may send it, and to which members. Root is the v2 root user, and is required only while v2
/// authentication is enabled.
/// </summary>
internal enum V3Access
{
    /// <summary>Any client, at a voting member.</summary>
    Anyone,

    /// <summary>Any client, also at a learner.</summary>
    AnyoneAtAnyMember,

    /// <summary>Root, according to the users that this member has applied. It needs no quorum.</summary>
    Root,

    /// <summary>Root, checked after a read index: authentication may just have been enabled, or the role revoked.</summary>
    RootLinearizable,
}
