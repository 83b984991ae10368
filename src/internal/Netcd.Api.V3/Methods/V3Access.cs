namespace Netcd.Api.V3.Methods;

/// <summary>Who may make a request, and at which members.</summary>
/// <param name="Right">What the caller needs while v3 authentication is on.</param>
internal sealed record V3Access(V3Right Right)
{
    /// <summary>Whether a learner serves the request.</summary>
    public bool AllowsLearner { get; init; }

    /// <summary>Whether the caller must be root of the v2 API while only v2 authentication is on.</summary>
    public bool NeedsV2Root { get; init; }

    /// <summary>Whether the check follows a read index: authentication may just have been enabled, or the right revoked.</summary>
    public bool IsLinearizable { get; init; }

    /// <summary>The same while v3 authentication is on, for a write whose entry is applied whatever its auth revision.</summary>
    public bool IsLinearizableWithAuth { get; init; }
}

internal enum V3Right
{
    /// <summary>Nothing: credentials are ignored.</summary>
    None,

    /// <summary>Permissions on the keys of the request, which the handler checks.</summary>
    Keys,

    /// <summary>Any credentials. The handler may need more, such as permissions on the keys of a lease.</summary>
    User,

    /// <summary>The role root.</summary>
    Root,
}
