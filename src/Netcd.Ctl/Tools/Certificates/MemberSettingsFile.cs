namespace Netcd.Ctl.Tools.Certificates;

/// <summary>Formats the configuration file that starts a netcd or an etcd with mutual TLS.</summary>
internal static class MemberSettingsFile
{
    public const string Name = "netcd.yml";

    /// <summary>Settings that are for one member or one start, such as its listeners and what unlocks them.</summary>
    private static readonly string[] Individual =
    [
        "avoid-leadership", "force-new-cluster", "force-despite-quorum", "rejoin", "rejoin-login-file", "wal-dir", "unsafe-no-fsync",
        "console-urls", "console-without-client-cert", "listen-client-http-urls", "listen-metrics-urls", "enable-pprof",
    ];

    public static string Format(PlannedMember member, string initialCluster, bool isJoining) =>
        $"""
        # For --config-file. All other flags and variables are then ignored, so add further settings here.
        name: {Quote(member.Name)}
        data-dir: {Quote(member.DataPath)}
        listen-client-urls: {Quote(ListenUrls([.. member.ClientUrls, .. LoopbackUrls(member)]))}
        advertise-client-urls: {Quote(string.Join(',', member.ClientUrls))}
        listen-peer-urls: {Quote(ListenUrls(member.PeerUrls))}
        initial-advertise-peer-urls: {Quote(string.Join(',', member.PeerUrls))}
        initial-cluster: {Quote(initialCluster)}
        initial-cluster-state: {(isJoining ? "existing" : "new")}
        enable-grpc-gateway: true # With a file, etcd's default is false.
        client-transport-security:
        {Section(member, CertKind.Server)}
        peer-transport-security:
        {Section(member, CertKind.Peer)}

        """.ReplaceLineEndings("\n");

    /// <summary>Returns a note on the settings that the files of other members have, and a new one lacks; none if it has all.</summary>
    public static IEnumerable<string> NoteMissing(string settings, IEnumerable<string> memberFolders)
    {
        var others = memberFolders.Select(folder => Path.Combine(folder, Name)).Where(File.Exists).ToList();
        var missing = others.SelectMany(file => KeysOf(File.ReadAllText(file))).Except(KeysOf(settings)).Except(Individual).ToList();
        var source = others.Find(file => KeysOf(File.ReadAllText(file)).Intersect(missing).Any());
        return source is null ? [] :
        [
            $"The new {Name} lacks settings that other members have: {string.Join(", ", missing)}. Copy them from {source} before the "
                + "member starts.",
        ];
    }

    /// <summary>Quotes a value for YAML.</summary>
    public static string Quote(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";

    /// <summary>Returns the keys of a file. Those in a section have its name before a dot.</summary>
    private static IEnumerable<string> KeysOf(string settings)
    {
        var section = "";
        foreach (var line in settings.Split('\n'))
        {
            if (line.Trim().Split(':', count: 2) is [[not ('#' or '-'), ..] key, _])
            {
                section = line[0] == ' ' ? section : key;
                yield return line[0] == ' ' ? $"{section}.{key}" : key;
            }
        }
    }

    private static string Section(PlannedMember member, CertKind kind) =>
        $"""
          cert-file: {Quote(member.PathOf(kind.File))}
          key-file: {Quote(member.PathOf(kind.KeyFile))}
          trusted-ca-file: {Quote(member.PathOf(kind.Issuer.File))}
          client-cert-auth: true
        """;

    /// <summary>Whoever names localhost in <c>--hosts</c> wants to connect there.</summary>
    private static IEnumerable<HttpsUrl> LoopbackUrls(PlannedMember member) =>
        from host in member.ExtraHosts
        where host.IsLoopback && !member.ClientUrls.Any(url => url.Host.IsLoopback)
        let address = host.Address is null ? new HostName("127.0.0.1") : host
        select new HttpsUrl(address, member.ClientUrls[0].Port, address.InUrl);

    /// <summary>A listener for a name takes its port on all addresses.</summary>
    private static string ListenUrls(IEnumerable<HttpsUrl> urls) => string.Join(
        ',',
        urls.GroupBy(url => url.Port)
            .SelectMany(port => port.Any(url => url.ListensEverywhere) ? port.Where(url => url.ListensEverywhere) : port)
            .Select(url => url.ListenUrl).Distinct());
}
