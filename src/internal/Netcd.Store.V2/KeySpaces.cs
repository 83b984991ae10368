namespace Netcd.Store.V2;

/// <summary>The top-level directories, which separate cluster data, client keys and auth data.</summary>
public static class KeySpaces
{
    /// <summary>Members, their attributes and the cluster version: <c>/0</c>.</summary>
    public static readonly KeyPath Cluster = KeyPath.Parse("/0"u8);

    /// <summary>What clients see as <c>/</c>: <c>/1</c>.</summary>
    public static readonly KeyPath Client = KeyPath.Parse("/1"u8);

    /// <summary>Users and roles: <c>/2</c>. Created with the first write of authentication data.</summary>
    public static readonly KeyPath Auth = KeyPath.Parse("/2"u8);

    /// <summary>Whether a path lies strictly below the given key space.</summary>
    internal static bool IsBelow(KeyPath space, KeyPath path) =>
        path.Span.Length > space.Span.Length && path.Span.StartsWith(space.Span) && path.Span[space.Span.Length] == (byte)'/';

    /// <summary>Whether the path is one of the initial root directories, which are read-only.</summary>
    internal static bool IsReadOnly(KeyPath path) => path.IsRoot || path == Cluster || path == Client;
}
