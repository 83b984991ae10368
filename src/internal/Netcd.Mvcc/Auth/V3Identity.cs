namespace Netcd.Mvcc.Auth;

/// <summary>The caller of a request, as the header of its log entry names it. The default value is anonymous.</summary>
/// <param name="User">The user's name; null for none.</param>
/// <param name="AuthRevision">The auth revision at which the caller was authenticated. An older one than the store's is rejected.</param>
public readonly record struct V3Identity(string? User, ulong AuthRevision)
{
    /// <summary>For lease expiries. The highest revision is never too old, whatever changes before the entry is applied.</summary>
    public static readonly V3Identity Leader = new(V3User.Root, ulong.MaxValue);
}
