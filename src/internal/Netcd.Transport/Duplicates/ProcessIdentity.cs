using System.Globalization;
using Netcd.Raft;

namespace Netcd.Transport.Duplicates;

/// <summary>Tells two processes with one member ID apart: <c>CLUSTER.MEMBER.RANDOM</c>, new at each start.</summary>
internal static class ProcessIdentity
{
    public const string Header = "X-Netcd-Process";

    private const int RandomDigits = 16;

    public static ReadOnlySpan<byte> HeaderUtf8 => "X-Netcd-Process"u8;

    public static string Create(ClusterId cluster, MemberId member) =>
        string.Create(CultureInfo.InvariantCulture, $"{cluster}.{member}.{Random.Shared.NextInt64():x16}");

    /// <summary>Returns what each identity of a member begins with.</summary>
    public static string PrefixOf(ClusterId cluster, MemberId member) => $"{cluster}.{member}.";

    public static bool HasPrefix(string identity, string prefix) =>
        identity.Length == prefix.Length + RandomDigits && identity.StartsWith(prefix, StringComparison.Ordinal);
}
