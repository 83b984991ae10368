using Netcd.Store.V2;

namespace Netcd.Server.V2.Auth;

/// <summary>The paths of users and roles in the v2 store, in a key space that clients cannot reach.</summary>
public static class V2AuthKeys
{
    public static readonly KeyPath Enabled = KeySpaces.Auth.Append("enabled"u8);
    public static readonly KeyPath Users = KeySpaces.Auth.Append("users"u8);
    public static readonly KeyPath Roles = KeySpaces.Auth.Append("roles"u8);

    /// <summary>Builds the key of a user or role. Returns false if the name is invalid.</summary>
    public static bool TryGetPath(KeyPath directory, ReadOnlySpan<byte> name, out KeyPath path)
    {
        var isName = IsValidName(name);
        path = isName ? directory.Append(name) : directory;
        return isName;
    }

    /// <summary>Prevents path traversal. etcd would resolve <c>../../1/foo</c> and treat a client's own key as a user.</summary>
    public static bool IsValidName(ReadOnlySpan<byte> name) =>
        !name.IsEmpty && !name.Contains((byte)'/') && !name.SequenceEqual("."u8) && !name.SequenceEqual(".."u8);
}
