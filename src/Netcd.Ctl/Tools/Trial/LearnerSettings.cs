using System.Globalization;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Tools.Certificates;
using Netcd.Disk.Objects;

namespace Netcd.Ctl.Tools.Trial;

/// <summary>The settings of the learner, from the flags and from what the etcd members report. The paths are absolute.</summary>
internal sealed record LearnerSettings(string Name, string DataDir, LearnerPort Peer, LearnerPort Client, string BackupUrl)
{
    private const int DefaultPeerPort = 2480;

    /// <summary>Empty if the backup is not encrypted.</summary>
    public string BackupKeyFile { get; private init; } = "";

    public static async Task<LearnerSettings> OfAsync(Invocation call, TrialCluster cluster)
    {
        var name = call.Flags.Text("name");
        if (name.Length == 0 || name.Any(static letter => letter is ',' or '=' || char.IsControl(letter)))
        {
            throw TrialCommands.Error("--name must not be empty, or contain a comma, an equals sign or a control character");
        }

        var peer = LearnerPort.Of(call, "peer", await FindPeerUrlAsync(call, cluster));
        var clientUrl = call.Flags.Text("client-url") is { Length: > 0 } given ? given : ChooseClientUrl(cluster, peer.Parsed);
        var client = LearnerPort.Of(call, "server", clientUrl);
        if (client.Parsed.Authority == peer.Parsed.Authority)
        {
            throw TrialCommands.Error("--client-url and --peer-url need different ports");
        }

        var backup = call.Flags.Text("backup-url");
        var isUrl = backup.Contains("://", StringComparison.Ordinal) || ObjectStores.IsBucket(backup) || ObjectStores.IsMistyped(backup);
        return new(name, PathOf(call, "data-dir"), peer, client, isUrl ? backup : PathOf(call, "backup-url"))
        {
            BackupKeyFile = call.Flags.IsGiven("backup-key-file") ? PathOf(call, "backup-key-file") : "",
        };
    }

    /// <summary>Returns <c>--peer-url</c>, or its default.</summary>
    public static async Task<string> FindPeerUrlAsync(Invocation call, TrialCluster cluster)
    {
        var other = new Uri(cluster.Voters[0].Entry.PeerURLs[0]);
        return call.Flags.Text("peer-url") is { Length: > 0 } given
            ? given
            : $"{other.Scheme}://{await LearnerPort.FindOwnHostAsync(other)}:{DefaultPeerPort}";
    }

    public static string PathOf(Invocation call, string flag) => call.Flags.Text(flag) switch
    {
        "" => throw TrialCommands.Error($"--{flag} is missing or empty"),
        ['~', ..] path => throw TrialCommands.Error($"--{flag} {path} begins with ~, which only a shell would replace"),
        var path => Path.GetFullPath(path),
    };

    /// <summary>Formats the configuration file.</summary>
    public string Format(TrialCluster cluster)
    {
        var members = cluster.Voters.SelectMany(static voter => voter.Entry.PeerURLs.Select(url => $"{voter.Name}={url}"));
        var quota = cluster.Voters.Max(static voter => voter.Probe?.Metrics.QuotaBytes);
        string[] lines =
        [
            "# The learner of a trial, for netcd --config-file. All other flags and variables are ignored, so add further settings here.",
            Line("name", Name),
            Line("data-dir", DataDir),
            Line("listen-client-urls", Client.ListenUrl),
            Line("advertise-client-urls", Client.Url),
            Line("listen-peer-urls", Peer.ListenUrl),
            Line("initial-advertise-peer-urls", Peer.Url),
            Line("initial-cluster", string.Join(',', [.. members, $"{Name}={Peer.Url}"])),
            "initial-cluster-state: existing",
            $"enable-v2: {(cluster.ServesV2() ? "true" : "false")}",
            "enable-grpc-gateway: true",
            .. quota is > 0 ? [string.Create(CultureInfo.InvariantCulture, $"quota-backend-bytes: {quota:0}")] : Array.Empty<string>(),
            Line("backup-url", BackupUrl),
            .. BackupKeyFile.Length > 0 ? [Line("backup-key-file", BackupKeyFile)] : Array.Empty<string>(),
            .. Section("client-transport-security", Client, requiresCertificate: cluster.Options.Certificate is not null),
            .. Section("peer-transport-security", Peer, requiresCertificate: true),
        ];
        return $"{string.Join('\n', lines)}\n";
    }

    /// <summary>The learner serves all keys, so it is no more open than what the voters advertise.</summary>
    private static string ChooseClientUrl(TrialCluster cluster, Uri peer)
    {
        Uri[] others = [.. cluster.Voters.SelectMany(static voter => voter.Entry.ClientURLs).Select(static url => new Uri(url))];
        var scheme = others.Any(static url => url.Scheme == "https") ? "https" : "http";
        return $"{scheme}://{(others.All(static url => url.IsLoopback) ? "127.0.0.1" : peer.Host)}:{peer.Port - 1}";
    }

    private static IEnumerable<string> Section(string title, LearnerPort port, bool requiresCertificate) => !port.HasTls ? [] :
    [
        $"{title}:",
        Line("  cert-file", port.CertFile),
        Line("  key-file", port.KeyFile),
        .. requiresCertificate && port.CaFile.Length > 0 ? [Line("  trusted-ca-file", port.CaFile)] : Array.Empty<string>(),
        $"  client-cert-auth: {(requiresCertificate ? "true" : "false")}",
    ];

    private static string Line(string key, string value) => $"{key}: {MemberSettingsFile.Quote(value)}";
}
