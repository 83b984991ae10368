namespace Netcd.Api.Auth;

/// <summary>The result of an authorization check.</summary>
internal enum AccessDecision
{
    Denied,
    Granted,

    /// <summary>Undecided: the password verification queue is full.</summary>
    Busy,
}
