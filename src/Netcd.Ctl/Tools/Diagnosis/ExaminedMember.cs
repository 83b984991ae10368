using Netcd.Client.Members;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>All that <c>doctor</c> has learned about one member.</summary>
/// <param name="Entry">Its entry in the member list.</param>
/// <param name="IsVoter">Whether it votes.</param>
/// <param name="Probe">Its responses; null if there were none.</param>
internal sealed record ExaminedMember(ClusterMember Entry, bool IsVoter, MemberProbeResult? Probe)
{
    /// <summary>Returns whether a setting differs from a value; null if the member does not report it.</summary>
    public bool? HasOtherThan(string flag, string value) =>
        Probe?.Netcd?.Settings.GetValueOrDefault(flag) is { } reported ? reported != value : null;
}
