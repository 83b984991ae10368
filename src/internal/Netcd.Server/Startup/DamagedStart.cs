using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Server.Options;
using Netcd.Server.Repair;

namespace Netcd.Server.Startup;

/// <summary>Words the failure of a start that has met damage.</summary>
public static class DamagedStart
{
    /// <summary>Returns the failure's message. For a member without peers, it adds the keys and the remedies.</summary>
    public static string Describe(Exception failure, Damage damage, MemberOptions options, IFileSystem files)
    {
        try
        {
            return IsAlone(files, options) ? $"{failure.Message} {DamageAdvice.AtStart(damage, options, files)}" : failure.Message;
        }
        catch (IOException)
        {
            return failure.Message;
        }
    }

    private static bool IsAlone(IFileSystem files, MemberOptions options)
    {
        try
        {
            var directory = new DataDirectoryOptions { Path = options.DataDirectory, WalPath = options.WalDirectory };
            return StoredMembership.Read(files, directory).View.Members.Count == 1;
        }
        catch (IOException)
        {
            return options.InitialCluster.Length == 1; // The log cannot tell.
        }
    }
}
