using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace Netcd.Platform.Windows;

/// <summary>The equivalents of modes 0600 and 0700: access for this user, SYSTEM and administrators, with nothing inherited.</summary>
[SupportedOSPlatform("windows")]
internal static class PrivateAcl
{
    private static readonly string User = CurrentUser();

    public static FileSecurity ForFile() => Fill(new FileSecurity(), inheritance: "");

    public static DirectorySecurity ForDirectory() => Fill(new DirectorySecurity(), inheritance: "OICI");

    public static bool IsReadableByOthers(string path) => new FileInfo(path).GetAccessControl(AccessControlSections.Access)
        .GetAccessRules(includeExplicit: true, includeInherited: true, typeof(SecurityIdentifier))
        .Cast<FileSystemAccessRule>()
        .Any(static rule => rule.AccessControlType == AccessControlType.Allow
            && rule.FileSystemRights.HasFlag(FileSystemRights.ReadData)
            && rule.IdentityReference is SecurityIdentifier group
            && (group.IsWellKnown(WellKnownSidType.WorldSid) || group.IsWellKnown(WellKnownSidType.BuiltinUsersSid)
                || group.IsWellKnown(WellKnownSidType.AuthenticatedUserSid)));

    private static T Fill<T>(T security, string inheritance)
        where T : FileSystemSecurity
    {
        security.SetSecurityDescriptorSddlForm(
            $"D:P(A;{inheritance};FA;;;{User})(A;{inheritance};FA;;;SY)(A;{inheritance};FA;;;BA)", AccessControlSections.Access);
        return security;
    }

    private static string CurrentUser()
    {
        using var identity = WindowsIdentity.GetCurrent();
        return identity.User?.Value ?? "OW"; // OW stands for the owner.
    }
}
