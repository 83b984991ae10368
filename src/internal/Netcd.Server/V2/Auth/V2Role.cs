using Netcd.Server.Admission;

namespace Netcd.Server.V2.Auth;

/// <summary>A role: the keys that its users may read and write. Immutable.</summary>
public sealed record V2Role
{
    public const string RootName = UserAccount.RootRole;
    public const string GuestName = "guest";

    private static readonly V2KeyPermissions Everything = new() { Read = ["/*"], Write = ["/*"] };

    /// <summary>The role that permits everything. It is built in and not stored.</summary>
    public static readonly V2Role Root = new() { Name = RootName, Permissions = Everything };

    /// <summary>The default permissions of requests without credentials.</summary>
    public static readonly V2Role DefaultGuest = new() { Name = GuestName, Permissions = Everything };

    public required string Name { get; init; }

    public V2KeyPermissions Permissions { get; init; } = V2KeyPermissions.None;

    /// <summary>Empty or null. etcd stores and returns it if a new role was sent with an empty one.</summary>
    public V2KeyPermissions? Grant { get; init; }

    /// <inheritdoc cref="Grant"/>
    public V2KeyPermissions? Revoke { get; init; }

    /// <param name="key">The request's path after <c>/v2/keys</c>, decoded but not cleaned.</param>
    /// <param name="recursive">Whether the request includes everything below the key.</param>
    /// <param name="isWrite">Whether the request changes the key.</param>
    public bool Allows(ReadOnlySpan<byte> key, bool recursive, bool isWrite) =>
        Name == RootName || Permissions.Allows(key, recursive, isWrite);
}
