namespace Netcd.Api.V2.Auth;

/// <summary>The result of an authorization check.</summary>
internal enum AccessDecision
{
    Denied,
    Granted,

    /// <summary>Undecided: the password verification queue is full.</summary>
    Busy,

    /// <summary>Denied: v3 authentication is on, and the caller is not its root.</summary>
    NeedsV3Root,

    /// <summary>Denied: v3 authentication has closed the v2 API, and the caller has no login that opens it.</summary>
    V2Closed,

    /// <summary>Undecided: this member could not confirm that its state is current.</summary>
    NoQuorum,
}
