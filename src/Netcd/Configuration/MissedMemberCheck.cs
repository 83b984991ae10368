using Netcd.Disk;
using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>Refuses to bootstrap an empty cluster, without users, where the operator has clearly meant an existing one.</summary>
internal static class MissedMemberCheck
{
    /// <summary>The package's unit, the image and Debian's etcd put a member there, whatever the operator means.</summary>
    private static readonly string[] PackagedDirectories = ["/var/lib/etcd/default", "/var/lib/etcd"];

    /// <param name="given">The command line and the variables, which a configuration file replaces.</param>
    /// <param name="settings">The settings of a member whose data directory is new.</param>
    /// <param name="memberExists">Whether the data directory of the given settings holds a member.</param>
    public static IEnumerable<string> Problems(FlagValues given, NetcdSettings settings, Predicate<NetcdSettings> memberExists)
    {
        if (settings.RunsAsProxy || settings.Member.JoinsExisting || settings.Rejoin.Count > 0 || settings.Pod is not null)
        {
            yield break;
        }

        var refusal = $"so this would start an empty cluster in {settings.DataDir}, without authentication";
        var file = given.Get(EtcdFlags.ConfigFile);
        Flag? joining = given.IsSet(EtcdFlags.Rejoin) ? EtcdFlags.Rejoin
            : given.Get(EtcdFlags.InitialClusterState) == "existing" ? EtcdFlags.InitialClusterState
            : null;
        if (file.Length > 0 && joining is not null)
        {
            var keys = joining == EtcdFlags.Rejoin ? joining.Name : $"{joining.Name} and {EtcdFlags.InitialCluster.Name}";
            yield return $"{given.NameOf(joining)} says to join a cluster, but the settings come from {StrayText.Sanitize(file)}, "
                + $"{refusal} (write {keys} in the file)";
        }

        var source = given.NameOf(EtcdFlags.DataDir);
        if (file.Length > 0 && given.Get(EtcdFlags.DataDir) is { Length: > 0 } ignored
            && (source.StartsWith('-') || !IsLeftByPackage(ignored)) && HasMember(ignored))
        {
            yield return $"{source} {StrayText.Sanitize(ignored)} holds a member, but the settings come from "
                + $"{StrayText.Sanitize(file)}, {refusal} (move that directory to {settings.DataDir}, or write it as data-dir in the file)";
        }

        // "restore" creates a directory that has only members, each under its name.
        var children = ListChildren(settings.DataDir);
        var named = Path.Combine(settings.DataDir, settings.Name);
        var nested = HasMember(named) ? named : children is [var first, ..] && children.All(HasMember) ? first : null;
        if (children.Any(static path => Path.GetFileName(path) == OfflineDataDirectory.StagingName))
        {
            yield return $"a restore has not finished, {refusal} (run the restore again; {OfflineDataDirectory.StagingName} is incomplete)";
        }
        else if (nested is not null && !IsLeftByPackage(nested))
        {
            yield return $"the member is in {nested}, one level too deep, {refusal} (move {Path.Combine(nested, "member")} into "
                + $"{settings.DataDir})";
        }

        bool HasMember(string directory) =>
            memberExists(settings with { Member = settings.Member with { DataDirectory = directory, WalDirectory = null } });
    }

    /// <summary>A member that a package has started has no snapshot. One that was restored, or is in real use, has.</summary>
    private static bool IsLeftByPackage(string directory) =>
        PackagedDirectories.Any(packaged => directory.EndsWith(packaged, StringComparison.Ordinal))
        && !ListChildren(Path.Combine(directory, "member", "snap")).Any(static file => file.EndsWith(".snap", StringComparison.Ordinal));

    private static string[] ListChildren(string directory)
    {
        try
        {
            return !Directory.Exists(directory) ? [] :
            [
                .. Directory.GetFileSystemEntries(directory).Where(static path => Path.GetFileName(path) != "lost+found")
                    .Order(StringComparer.Ordinal),
            ];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return []; // Opening it will report the error.
        }
    }
}
