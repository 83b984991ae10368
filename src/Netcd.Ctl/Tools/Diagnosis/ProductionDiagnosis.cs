using Netcd.Client;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Findings;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Checks the items of <c>production.md</c> that members report. An item is fine only if every member has confirmed it.</summary>
internal static class ProductionDiagnosis
{
    private const int VotersMin = 3;

    public static async Task<IEnumerable<Finding>> CheckAsync(NetcdClientOptions options, IReadOnlyList<ExaminedMember> members) =>
        Check(members, members.FirstOrDefault(static member => member.Probe?.HasV2Auth == true) is { Probe.Url: { } url }
            ? await IsGuestRevokedAsync(options with { Endpoints = [url] })
            : null);

    public static IEnumerable<Finding> Check(IReadOnlyList<ExaminedMember> members, bool? isGuestRevoked) =>
    [
        CheckVoters([.. members.Where(static member => member.IsVoter)]),
        .. ItemsWith(isGuestRevoked).Select(item => Check(item, members)),
        CheckCompaction(members),
        .. CheckClearText(members),
        new(FindingLevel.Good, "Production: doctor has not checked the items under \"By hand\" in production.md"),
    ];

    private static Item[] ItemsWith(bool? isGuestRevoked) =>
    [
        new("Every advertised client URL has TLS", "See tls.md.", static member => HaveTls(member.Entry.ClientUrls)),
        new(
            "Peers need TLS and a certificate of --peer-trusted-ca-file", "The peer port asks for no password. See tls.md.",
            static member => HaveTls(member.Entry.PeerUrls) & member.HasOtherThan("listen-peer-urls", "plain")
                & member.HasOtherThan("peer-client-cert-auth", "false") & member.HasOtherThan("peer-trusted-ca-file", "none")),
        new(
            "v3 has authentication, or is off", "See users.md.",
            static member => !member.HasOtherThan("enable-v3", "false") | AuthenticatesV3(member)),
        new(
            "v2 has authentication and no rights for guests, or is off", "Give every member --enable-v2=false, or see users.md.",
            member => !member.HasOtherThan("enable-v2", "false") | (member.Probe?.HasV2Auth & isGuestRevoked)),
        new(
            "There is a continuous backup with a key", "Give every member --backup-url and --backup-key-file.",
            static member => member.HasOtherThan("backup-url", "none") & member.HasOtherThan("backup-key-file", "none")),
    ];

    /// <summary>A restore leaves a compacted revision too. Only a compaction that a running member has seen is proof.</summary>
    private static Finding CheckCompaction(IReadOnlyList<ExaminedMember> members)
    {
        var item = new Item(
            "v3 history is compacted automatically, or has been by a client",
            "Give every member --auto-compaction-retention and --compact-near-quota.",
            static member => NeedsNoClient(member) | member.Probe?.Metrics.CompactedRevision > 0);
        var finding = Check(item, members);
        var isProven = members.All(static member => NeedsNoClient(member) == true)
            || members.Any(static member => member.Probe?.Metrics.HasCompacted == true);
        return isProven || finding.Level != FindingLevel.Good ? finding : new(
            FindingLevel.Warning, "Production: no client has compacted the v3 history since the members started",
            $"The compacted revision may come from a restore. Kubernetes compacts every five minutes. For other clients: {item.Advice}");

        static bool? NeedsNoClient(ExaminedMember member) =>
            !member.HasOtherThan("enable-v3", "false") | member.HasOtherThan("auto-compaction-retention", "none");
    }

    /// <summary>v2 gives the role <c>guest</c> all keys at first. Returns null without the password of v2's root.</summary>
    private static async Task<bool?> IsGuestRevokedAsync(NetcdClientOptions options)
    {
        try
        {
            using var client = new NetcdClient(options);
            return (await client.Auth.ListRolesAsync()).All(static role => role is { Name: not "guest" } or { Read: [], Write: [] });
        }
        catch (NetcdException)
        {
            return null;
        }
    }

    private static IEnumerable<Finding> CheckClearText(IReadOnlyList<ExaminedMember> members) =>
        members.Where(static member => member.Probe?.Metrics.HasClearBackup == true).Take(1).Select(static _ => new Finding(
            FindingLevel.Fault, "Production: a part of the backup is still in clear text",
            "A key encrypts only what is written after it. \"netcdctl archive list\" with the key names that part. See backup.md."));

    private static Finding CheckVoters(IReadOnlyList<ExaminedMember> voters)
    {
        var hosts = voters.SelectMany(static voter => voter.Entry.PeerUrls.Select(HostOf).Distinct()).ToList();
        return voters.Count < VotersMin || voters.Count % 2 == 0
            ? new(FindingLevel.Fault, $"Production: the number of voters is {voters.Count}", "Run three or five.")
            : hosts.Distinct().Count() < hosts.Count
                ? new(FindingLevel.Fault, "Production: some voters have the same peer host", "Give each a machine of its own.")
                : new(FindingLevel.Good, $"Production: {voters.Count} voters have different peer hosts");
    }

    private static Finding Check(Item item, IReadOnlyList<ExaminedMember> members)
    {
        var (unmet, unknown) = (NamesWith(result: false), NamesWith(result: null));
        return unmet.Length > 0 ? new(FindingLevel.Fault, $"Production: not met at {unmet}: {item.Text}", item.Advice)
            : unknown.Length > 0 ? new(
                members.Any(member => item.IsMetBy(member) == true) ? FindingLevel.Warning : FindingLevel.Fault,
                $"Production: not checked at {unknown}: {item.Text}",
                members.Any(static member => member.Probe is { IsGrpcOnly: true })
                    ? "A member's client URL serves only gRPC. Add its --listen-client-http-urls to --endpoints, on its machine if need be."
                    : "etcd members and members that are down report no settings, and only v2's root "
                        + "can read its roles. Check it by hand.")
            : new(FindingLevel.Good, $"Production: {item.Text}");

        string NamesWith(bool? result) => SingleLine.Escape(string.Join(
            ", ", members.Where(member => item.IsMetBy(member) == result).Select(static member => MemberDiagnosis.NameOf(member.Entry))));
    }

    private static string HostOf(string url) => new Uri(url) is { IsLoopback: false } remote ? remote.Host : "localhost";

    private static bool? HaveTls(IReadOnlyList<string> urls) =>
        urls.Count == 0 ? null : urls.All(static url => url.Split(':')[0] is "https" or "unixs");

    private static bool? AuthenticatesV3(ExaminedMember member) => member.Probe?.Netcd?.IsV3AuthEnabled;

    /// <param name="Text">What holds if the item is met.</param>
    /// <param name="Advice">How to meet it.</param>
    /// <param name="IsMetBy">Returns null if the member has not reported it. The operators of <c>bool?</c> pass that on.</param>
    private sealed record Item(string Text, string Advice, Func<ExaminedMember, bool?> IsMetBy);
}
