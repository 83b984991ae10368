namespace Netcd.Mvcc.Commands;

/// <summary>Knows which patch release of etcd changed which of the <see cref="ApplyRules"/>, and which of its other checks.</summary>
public static class EtcdApplyRules
{
    /// <summary>Most calls need a login, and a nested transaction the permissions of its operations.</summary>
    public static FirstPatches ChecksCalls => new(Of34: 42, Of35: 28, Of36: 9);

    /// <summary><c>Status</c> and <c>MoveLeader</c> need a login.</summary>
    public static FirstPatches ChecksMaintenanceCalls => ChecksCalls with { Of36 = 0 };

    /// <summary>A put in a transaction needs permissions for its previous value and its lease.</summary>
    public static FirstPatches ChecksTxnPuts => new(Of34: 44, Of35: 30, Of36: 11);

    /// <summary>A watch from a key onwards needs a permission for all those keys.</summary>
    public static FirstPatches ChecksOpenWatches => new(Of34: FirstPatches.Never, Of35: 33, Of36: 14);

    /// <summary>A permission with an empty key or range cannot be granted.</summary>
    public static FirstPatches ValidatesPermissions => new(Of34: 25, Of35: 8, Of36: 0);

    /// <summary>The official build sorts with Go's present algorithm. That of a distribution may do so earlier.</summary>
    internal static FirstPatches BuiltWithGo119 => new(Of34: 25, Of35: 8, Of36: 0);

    private static FirstPatches ExemptsRoot => new(Of34: 27, Of35: 10, Of36: 0);

    private static FirstPatches RejectsNestedPuts => new(Of34: FirstPatches.Never, Of35: 33, Of36: 14);

    private static FirstPatches KeepsLearnerFlag => new(Of34: FirstPatches.Never, Of35: 31, Of36: 12);

    /// <summary>Whether a release has its patch level. Without it, it stands for any etcd from that minor version on.</summary>
    public static bool IsKnown(Version release) => release.Build >= 0;

    /// <summary>Returns the rules of a member of this release that has no waiting client; for an unknown one, those of all.</summary>
    public static ApplyRules Of(Version release)
    {
        var ranges = release.Minor >= 7 ? ApplyRules.ChecksRanges : ApplyRules.SkipsRangeErrors;
        if (!IsKnown(release))
        {
            return ranges;
        }

        return ranges
            | (ChecksCalls.AreAfter(release) ? ApplyRules.SkipsNestedPermissions : 0)
            | (ChecksTxnPuts.AreAfter(release) ? ApplyRules.SkipsTxnPutPermissions : 0)
            | (ValidatesPermissions.AreAfter(release) ? ApplyRules.StoresInvalidPermissions : 0)
            | (ExemptsRoot.AreAfter(release) ? ApplyRules.ChecksRootRevision : 0)
            | (RejectsNestedPuts.AreAfter(release) || release is { Minor: 7, Build: 0 } ? 0 : ApplyRules.RejectsNestedPuts);
    }

    /// <summary>Whether an etcd leaves the learner flag alone when it applies an update. Earlier releases overwrite it.</summary>
    /// <remarks>An unknown 3.6 counts as a late one: a flag that is lost would reject a promotion that its log has.</remarks>
    public static bool UpdatesOnlyUrls(Version? release) =>
        release is { Major: 3, Minor: 6, Build: < 0 } || !KeepsLearnerFlag.AreAfter(release);
}
