namespace Netcd.Ctl.V2.Users;

/// <summary>The warning that v2 authentication leaves the v3 API open, for <c>auth enable</c> and <c>doctor</c>.</summary>
internal static class OpenV3Warning
{
    public const string Problem = "Authentication protects only v2 keys: every client can read and write all v3 keys";

    public const string Remedy =
        "To close the v3 API, start every member with --enable-v3=false. To protect it, run ETCDCTL_API=3 netcdctl auth enable.";
}
