using Microsoft.Extensions.Logging;
using Netcd.Configuration;
using Netcd.Flags;
using Netcd.Logging;
using Netcd.Server.Compatibility.Checking;

namespace Netcd.Check;

/// <summary>Reports the flags that would stop the start or not act, and the defaults that differ from etcd's.</summary>
internal static class FlagCheck
{
    /// <param name="command">The flags.</param>
    /// <param name="directory">What the member has stored; null if that is not known.</param>
    public static IEnumerable<CheckFinding> Run(CommandLine.CheckMember command, DirectoryProbe? directory)
    {
        CheckFinding[] findings =
        [
            .. command.Outcome is CommandLine.Invalid refused ? refused.Syntax.Concat(refused.Problems).Select(CheckFinding.Stop) : [],
            .. command.Notes.Where(static note => note.Level >= LogLevel.Warning || note.IsAboutIgnoredFlag)
                .Select(static note => CheckFinding.Warning(note.Text)),
        ];
        return [.. findings.DefaultIfEmpty(CheckFinding.Ok("every flag acts")), .. Differences(command.Flags, command.Settings, directory)];
    }

    private static IEnumerable<CheckFinding> Differences(FlagValues flags, NetcdSettings settings, DirectoryProbe? directory)
    {
        if (settings.ServesV2 && !flags.IsSet(EtcdFlags.EnableV2))
        {
            var flag = flags.NameOf(EtcdFlags.EnableV2);
            yield return CheckFinding.Warning(directory is { Backend.HasAuth: true, UsesV2: true } && !settings.IsDiscoveryService
                ? $"the member has v2 keys or users, but v3 authentication is on, so v2 clients without a login will get 401 (give {flag} "
                    + $"to leave v2 to its own authentication, or {flag}=false if they are no longer used)"
                : $"netcd serves the v2 API by default, and etcd 3.4 and later do not (give {flag}=false to keep it closed)");
        }

        if (settings.LogFormat == LogFormat.Capnslog && !flags.IsSet(EtcdFlags.Logger))
        {
            yield return CheckFinding.Warning(
                $"netcd logs plain text by default, and etcd 3.5 and later log JSON (give {flags.NameOf(EtcdFlags.Logger)}=zap for JSON)");
        }

        if (settings.Member is { MayExceedWalsMax: false, WalsMax: > 0 })
        {
            yield return CheckFinding.Warning(
                $"with {flags.NameOf(EtcdFlags.MaxWals)}, even at its default, netcd keeps no further WAL for an absent member, which may "
                + "then need a whole snapshot (omit the setting to avoid that)");
        }

        if (settings.Member.ForceNewCluster)
        {
            yield return CheckFinding.Stop(
                $"{flags.NameOf(EtcdFlags.ForceNewCluster)} would drop all other members at the start (remove it for the swap)");
        }
    }
}
