using Netcd.Flags;
using Netcd.Raft;

namespace Netcd.Configuration;

/// <summary>The defaults that a drop-in package shares with its etcd: no v2 API, and a log in JSON (decision 81).</summary>
internal sealed class PackageDefaults : FlagSource
{
    private readonly FlagValues _given;
    private readonly ReportedVersion _release;

    /// <param name="given">The flags from all other sources, which take precedence.</param>
    /// <param name="release">The release of etcd that the package replaces.</param>
    public PackageDefaults(FlagValues given, ReportedVersion release)
    {
        (_given, _release) = (given, release);
        Values[EtcdFlags.Logger] = "zap";

        // These settings of netcd's own make sense only with v2.
        if (V3Flags.IsEnabled(given) && given.Get(EtcdFlags.Dialect) != "2.3" && !given.Get(DiscoveryFlags.Service))
        {
            Values[EtcdFlags.EnableV2] = "false";
        }
    }

    public override string NameOf(Flag flag) => _given.NameOf(flag);

    public override string OriginOf(Flag flag) => $"default of etcd {_release.Server.ToString(fieldCount: 2)}";
}
