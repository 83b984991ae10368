namespace Netcd.Mvcc.Commands;

/// <summary>Knows which patch release of etcd changed which of the <see cref="ApplyRules"/>.</summary>
public static class EtcdApplyRules
{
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
            | (IsBefore(in34: 42, in35: 28, in36: 9) ? ApplyRules.SkipsNestedPermissions : 0)
            | (IsBefore(in34: 44, in35: 30, in36: 11) ? ApplyRules.SkipsTxnPutPermissions : 0)
            | (IsBefore(in34: 25, in35: 8, in36: 0) ? ApplyRules.StoresInvalidPermissions : 0)
            | (IsBefore(in34: 27, in35: 10, in36: 0) ? ApplyRules.ChecksRootRevision : 0)
            | (IsBefore(in34: int.MaxValue, in35: 33, in36: 14) || release is { Minor: 7, Build: 0 } ? 0 : ApplyRules.RejectsNestedPuts);

        bool IsBefore(int in34, int in35, int in36) => release.Minor switch
        {
            < 4 => true,
            4 => release.Build < in34,
            5 => release.Build < in35,
            6 => release.Build < in36,
            _ => false,
        };
    }
}
