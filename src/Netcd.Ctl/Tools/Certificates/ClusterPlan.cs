using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Certificates;

/// <summary>The cluster that <c>--initial-cluster</c> and the flags beside it describe.</summary>
internal sealed class ClusterPlan
{
    private const string Flag = "initial-cluster";

    /// <summary>How the line of <c>member add</c> or of a unit's settings begins, which people paste whole.</summary>
    private const string Assignment = "ETCD_INITIAL_CLUSTER=";

    private readonly Invocation _call;
    private readonly MemberValues _peerUrls;

    public ClusterPlan(Invocation call)
    {
        _call = call;
        _peerUrls = new MemberValues(Flag, [call.Flags.Text(Flag).Replace(Assignment, "", StringComparison.Ordinal)]);
        if (_peerUrls.All.Count == 0 || _peerUrls.All.Any(url => url.Member.Length == 0))
        {
            throw CommandException.Usage($"--{Flag} must give each member as name=URL, such as n1=https://10.0.0.1:2380");
        }

        Names = [.. _peerUrls.All.Select(url => url.Member).Distinct()];
        if (Names.GroupBy(FolderName.Of, StringComparer.OrdinalIgnoreCase).FirstOrDefault(same => same.Count() > 1) is { } twins)
        {
            throw CommandException.Usage($"--{Flag}: {string.Join(" and ", twins)} differ only in case, and so would their folders");
        }

        if (FindDuplicate(AllPeerUrls) is { } duplicate)
        {
            throw CommandException.Usage($"--{Flag}: {duplicate} is there twice");
        }
    }

    public IReadOnlyList<string> Names { get; }

    /// <summary>The value of <c>initial-cluster</c> in the settings.</summary>
    public string InitialCluster => string.Join(',', Names.SelectMany(name => _peerUrls.UrlsOf(name).Select(url => $"{name}={url}")));

    /// <summary>What the user should know about the way that the flag was read.</summary>
    public IEnumerable<string> Notes
    {
        get
        {
            if (_peerUrls.All.Any(url => url.Value.StartsWith("http:", StringComparison.OrdinalIgnoreCase)))
            {
                yield return $"--{Flag} has http URLs. The settings have https in their place.";
            }

            foreach (var name in Names.Where(name => name.AsSpan().ContainsAny("+%&;")))
            {
                yield return $"Only netcd can start with the name {name}: etcd misreads + % & and ; in --{Flag}.";
            }
        }
    }

    private IEnumerable<HttpsUrl> AllPeerUrls => Names.SelectMany(_peerUrls.UrlsOf);

    /// <summary>Completes the members that get certificates.</summary>
    public IReadOnlyList<PlannedMember> Plan(IReadOnlyList<string> names, CertDirectory directory)
    {
        var clientUrls = MemberValues.Of(_call, "client-urls", names);
        var hosts = MemberValues.Of(_call, "hosts", names);
        var peerHosts = MemberValues.Of(_call, "peer-hosts", names);
        var isLocal = AllPeerUrls.All(url => url.Host.IsLoopback);
        var installRoot = Root("install-root", isLocal ? Path.GetFullPath(directory.Members) : "/etc/netcd");
        var dataRoot = Root("data-root", isLocal ? Environment.CurrentDirectory : "/var/lib/etcd");
        PlannedMember[] members =
        [
            .. from name in names
               let peerUrls = _peerUrls.UrlsOf(name)
               let given = clientUrls.UrlsOf(name)
               let derived = peerUrls.Select(url => url with { Port = url.Port - 1 })
               select new PlannedMember(name, peerUrls, given.Count > 0 ? given : [.. derived])
               {
                   ExtraHosts = hosts.HostsOf(name),
                   ExtraPeerHosts = peerHosts.HostsOf(name),
                   InstallPath = PlannedMember.JoinPath(installRoot, FolderName.Of(name)),
                   DataPath = PlannedMember.JoinPath(dataRoot, $"{FolderName.Of(name)}.etcd"),
               },
        ];

        // Members on different machines may each have a client URL on localhost.
        var shared = members.SelectMany(member => member.ClientUrls).Where(url => isLocal || !url.Host.IsLoopback).ToArray();
        return (FindDuplicate([.. AllPeerUrls, .. shared]) ?? Array.Find(shared, url => url.Port == 0)) is { } taken
            ? throw CommandException.Usage(
                $"the client URL {taken} is not free. Give each member its own, as in "
                    + $"--client-urls {names[0]}=https://{taken.HostText}:12379")
            : members;
    }

    private static HttpsUrl? FindDuplicate(IEnumerable<HttpsUrl> urls) =>
        urls.GroupBy(url => (url.Host.Text == "localhost" ? "127.0.0.1" : url.Host.Text, url.Port))
            .FirstOrDefault(same => same.Count() > 1)?.Last();

    private string Root(string flag, string fallback)
    {
        var path = _call.Flags.Text(flag) is { Length: > 0 } given ? given : fallback;
        return path is ['/', ..] or ['\\', '\\', ..] or [_, ':', '\\' or '/', ..] && FolderName.IsPrintable(path)
            ? path
            : throw CommandException.Usage(
                $"--{flag}: {GoStrings.Quote(path)} must be an absolute, printable path on the member's machine");
    }
}
