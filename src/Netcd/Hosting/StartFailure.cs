using Netcd.Configuration;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Server.Options;
using Netcd.Server.Repair;
using Netcd.Server.Startup;

namespace Netcd.Hosting;

/// <summary>Words the last line of a start that has failed.</summary>
internal static class StartFailure
{
    /// <summary>Returns the failure's message. For a damaged member without peers, it adds the keys and the remedies.</summary>
    public static string Describe(Exception failure, NetcdSettings settings)
    {
        if (Damage.Of(failure) is not { } damage)
        {
            return failure.Message;
        }

        var files = new PhysicalFileSystem();
        var options = MemberOptionsFactory.Create(settings);
        try
        {
            return IsAlone(files, options) ? $"{failure.Message} {DamageAdvice.AtStart(damage, options, files)}" : failure.Message;
        }
        catch (IOException)
        {
            return failure.Message;
        }
    }

    private static bool IsAlone(PhysicalFileSystem files, MemberOptions options)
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
