using Netcd.Server.Proposals;

namespace Netcd.Server.V2.Auth;

/// <summary>The result of a change to users, roles or the auth switch.</summary>
/// <typeparam name="T">The type of the resulting value.</typeparam>
public closed record V2AuthResult<T>
{
    /// <param name="Value">The value after the change.</param>
    /// <param name="IsNew">Whether it was created.</param>
    public sealed record Done(T Value, bool IsNew) : V2AuthResult<T>;

    /// <summary>The change was rejected and had no effect.</summary>
    /// <param name="Reason">The category of the error.</param>
    /// <param name="Message">etcd's message. It may echo a name from the request, which need not be UTF-8.</param>
    public sealed record Rejected(V2AuthErrorKind Reason, ReadOnlyMemory<byte> Message) : V2AuthResult<T>;

    /// <summary>The change was not applied in time. Unless it was refused, it may still be.</summary>
    public sealed record Failed(ProposalResult.Failed Failure) : V2AuthResult<T>;
}

/// <summary>Why a change to users, roles or the auth switch was rejected.</summary>
public enum V2AuthErrorKind
{
    /// <summary>The request is invalid.</summary>
    Invalid,

    /// <summary>No user may make this change.</summary>
    Forbidden,

    NotFound,

    /// <summary>The change conflicts with the current state.</summary>
    Conflict,
}
