namespace Netcd.Server.Auth;

/// <summary>A role: the keys that its users may read and write. Immutable.</summary>
public sealed record AuthRole
{
    public const string RootName = AuthUser.RootRole;
    public const string GuestName = "guest";

    private static readonly KeyPermissions Everything = new() { Read = ["/*"], Write = ["/*"] };

    /// <summary>The role that permits everything. It is built in and not stored.</summary>
    public static readonly AuthRole Root = new() { Name = RootName, Permissions = Everything };

    /// <summary>The default permissions of requests without credentials.</summary>
    public static readonly AuthRole DefaultGuest = new() { Name = GuestName, Permissions = Everything };

    public required string Name { get; init; }

    public KeyPermissions Permissions { get; init; } = KeyPermissions.None;

    /// <summary>Empty or null. etcd stores and returns it if a new role was sent with an empty one.</summary>
    public KeyPermissions? Grant { get; init; }

    /// <inheritdoc cref="Grant"/>
    public KeyPermissions? Revoke { get; init; }

    /// <param name="key">The request's path after <c>/v2/keys</c>, decoded but not cleaned.</param>
    /// <param name="recursive">Whether the request includes everything below the key.</param>
    /// <param name="isWrite">Whether the request changes the key.</param>
    public bool Allows(ReadOnlySpan<byte> key, bool recursive, bool isWrite) =>
        Name == RootName || Permissions.Allows(key, recursive, isWrite);
}
