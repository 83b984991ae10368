namespace Netcd.Mvcc.Auth;

/// <summary>Hashes who may do what, with FNV-1a. Members of different releases compare the results, so they must never change.</summary>
/// <remarks>
/// It leaves out what intact members may differ in. Each etcd 3.4 salts a password itself, and etcd releases order and repeat the
/// permissions of a role differently.
/// </remarks>
internal static class AuthDigest
{
    private const ulong Basis = 0xCBF29CE484222325;
    private const ulong Prime = 0x100000001B3;

    public static ulong Of(V3User? user) =>
        user is null ? 0 : user.Roles.Aggregate(Start("user"u8, user.Name), static (hash, role) => Add(hash, AuthName.Encode(role)));

    public static ulong Of(V3Role? role)
    {
        if (role is null)
        {
            return 0;
        }

        var name = Start("role"u8, role.Name);
        HashSet<ulong> rights = [];
        foreach (var (type, keys) in role.Permissions)
        {
            var range = Add(Add(name, keys.Key.Span), keys.End.Span);
            if (type is V3PermissionType.Read or V3PermissionType.ReadWrite)
            {
                rights.Add(Add(range, "read"u8));
            }

            if (type is V3PermissionType.Write or V3PermissionType.ReadWrite)
            {
                rights.Add(Add(range, "write"u8));
            }
        }

        return rights.Aggregate(name, static (all, right) => all ^ right);
    }

    private static ulong Start(ReadOnlySpan<byte> kind, string name) => Add(Add(Basis, kind), AuthName.Encode(name));

    private static ulong Add(ulong hash, ReadOnlySpan<byte> field)
    {
        hash = unchecked((hash ^ (ulong)field.Length) * Prime);
        foreach (var next in field)
        {
            hash = unchecked((hash ^ next) * Prime);
        }

        return hash;
    }
}
