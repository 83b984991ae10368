using Google.Protobuf;
using Netcd.Client.V3.Keys;
using Netcd.Ctl.Tools.Subtrees;

namespace Netcd.Ctl.Tools.Migration;

/// <summary>Converts the key patterns of v2 roles to v3 ranges. No range reaches beyond the migrated prefix.</summary>
internal static class PermissionMapper
{
    /// <summary>Returns null if the pattern matches no migrated key.</summary>
    public static V3KeyRange? Map(MigrationPlan plan, string pattern)
    {
        var top = V2Paths.WithSlash(plan.Top);
        if (!pattern.EndsWith('*'))
        {
            return pattern.Length > top.Length && V2Paths.IsBelow(pattern, top)
                ? new V3KeyRange(plan.TargetOf(pattern), ByteString.Empty)
                : default(V3KeyRange?);
        }

        var start = pattern[..^1];
        return top.StartsWith(start, StringComparison.Ordinal) ? V3KeyRange.Prefix(plan.Prefix)
            : V2Paths.IsBelow(start, top) ? V3KeyRange.Prefix(plan.TargetOf(start))
            : default(V3KeyRange?);
    }
}
