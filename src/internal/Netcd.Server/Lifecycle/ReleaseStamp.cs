using System.Globalization;
using System.Runtime.CompilerServices;
using Netcd.Raft;

namespace Netcd.Server.Lifecycle;

/// <summary>The etcd release that <c>eng/build/stamp.sh</c> has written into this program's file (decision 81).</summary>
public static class ReleaseStamp
{
    /// <summary>Returns the release, or null in netcd's own packages.</summary>
    /// <remarks>Do not keep the result in a static field: the native compiler would calculate it before the file is stamped.</remarks>
    public static ReportedVersion? Read() => Stamp()[^5..] is [>= (byte)'5' and <= (byte)'7' and var minor, _, .. var digits]
        ? ReportedVersion.ForCluster(new Version(3, minor - '0')) with
        {
            PatchForClients = int.TryParse(digits.TrimEnd((byte)'-'), CultureInfo.InvariantCulture, out var patch) ? patch : null,
        }
        : null;

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static ReadOnlySpan<byte> Stamp() => "netcd's release stamp: etcd 3.-----"u8;
}
