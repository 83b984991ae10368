using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>Refuses to bootstrap an empty cluster, without users, where the operator has clearly meant an existing member.</summary>
internal static class MissedMemberCheck
{
    /// <param name="arguments">The command line, which a configuration file replaces.</param>
    /// <param name="flags">The effective flags.</param>
    /// <param name="settings">The settings of a member whose data directory is new.</param>
    /// <param name="memberExists">Whether the data directory of the given settings holds a member.</param>
    public static IEnumerable<string> Problems(
        ParsedArguments arguments, FlagValues flags, NetcdSettings settings, Predicate<NetcdSettings> memberExists)
    {
        if (settings.RunsAsProxy || settings.Member.JoinsExisting || settings.Rejoin.Count > 0 || settings.Pod is not null)
        {
            yield break;
        }

        var refusal = $"so this would start an empty cluster in {settings.DataDir}, without authentication";

        // Variables do not count: a package's unit sets ETCD_DATA_DIR whatever the operator means.
        if (flags.Get(EtcdFlags.ConfigFile) is { Length: > 0 } file
            && new FlagValues(arguments).Get(EtcdFlags.DataDir) is { Length: > 0 } ignored && HasMember(ignored))
        {
            yield return $"{EtcdFlags.DataDir} {StrayText.Sanitize(ignored)} holds a member, but the settings come from "
                + $"{StrayText.Sanitize(file)}, {refusal} (move that directory to {settings.DataDir}, or write it as data-dir in the file)";
        }

        // That is where "restore" puts a member. Debian's etcd has one in /var/lib/etcd/default.
        var nested = Path.Combine(settings.DataDir, settings.Name);
        if (settings.Name != EtcdFlags.Name.Default && HasMember(nested))
        {
            yield return $"the member is in {nested}, one level too deep, {refusal} (move {Path.Combine(nested, "member")} into "
                + $"{settings.DataDir})";
        }

        bool HasMember(string directory) =>
            memberExists(settings with { Member = settings.Member with { DataDirectory = directory, WalDirectory = null } });
    }
}
