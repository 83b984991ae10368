using System.Text;
using Netcd.Ctl.CommandLine;
using Netcd.Disk.Backend;
using Netcd.GoText;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Store.V2;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>An initial member of a restored cluster.</summary>
internal sealed record RestoredMember(string Name, IReadOnlyList<string> PeerUrls)
{
    public MemberId Id { get; init; } = new(DataCopy.NewId());

    /// <summary>Whether the v2 store has its name. etcdutl omits it, and the store's index must be the same on all members.</summary>
    public bool IsPublished { get; init; } = true;

    /// <summary>Parses <c>--initial-cluster</c>. A member with several URLs is listed once per URL.</summary>
    /// <exception cref="CommandException">The value is invalid.</exception>
    public static IReadOnlyList<RestoredMember> Parse(string text)
    {
        var pairs = text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(part => part.Split('=', count: 2)).ToArray();
        foreach (var pair in pairs)
        {
            if (pair.Length < 2 || pair[0].Length == 0)
            {
                throw InvalidFlag($"\"{string.Join('=', pair)}\" is not name=URL, such as n1=http://10.0.0.1:2380");
            }

            if (pair[0] is "." or ".." || pair[0].Contains('/', StringComparison.Ordinal))
            {
                throw InvalidFlag($"the name {pair[0]} can't be that of a directory");
            }

            if (!IsPeerUrl(pair[1]))
            {
                throw InvalidFlag($"{pair[1]} is not the peer URL of a member, such as http://10.0.0.1:2380");
            }
        }

        var members = pairs.GroupBy(pair => pair[0], pair => pair[1])
            .Select(urls => new RestoredMember(urls.Key, [.. urls.Order(StringComparer.Ordinal)])).ToArray();
        return members.Length == 0 ? throw InvalidFlag("it names no member")
            : pairs.GroupBy(pair => pair[1]).FirstOrDefault(urls => urls.Count() > 1) is { } duplicate
                ? throw InvalidFlag($"{duplicate.Key} is there twice")
            : members;
    }

    /// <summary>Replaces the membership in a v2 store with these members.</summary>
    public static void ReplaceMembership(V2Store store, IReadOnlyList<RestoredMember> members)
    {
        foreach (var old in new[] { ClusterKeys.Members, ClusterKeys.RemovedMembers })
        {
            store.Delete(old, directory: true, recursive: true, nowNs: 0);
        }

        foreach (var founder in members)
        {
            Create(ClusterKeys.RaftAttributes(founder.Id), MemberJson.WriteRaftAttributes(founder.Record));
            if (founder.IsPublished)
            {
                Create(ClusterKeys.Attributes(founder.Id), MemberJson.WriteAttributes(founder.Name, clientUrls: []));
            }
        }

        void Create(KeyPath path, byte[] json) => store.Create(path, directory: false, json, inOrder: false, Expiration.None, nowNs: 0);
    }

    /// <summary>Lowers the cluster version: etcd 2.3 refuses a store whose cluster was 3.0 or later.</summary>
    public static void DowngradeTo23(V2Store store)
    {
        if (store.Peek(ClusterKeys.Version)?.Value is [>= (byte)'3', ..])
        {
            store.Set(ClusterKeys.Version, directory: false, "2.3.0"u8.ToArray(), Expiration.None, nowNs: 0);
        }
    }

    /// <summary>Builds the membership as etcd 3 stores it in the backend, in addition to the v2 store.</summary>
    public static BackendMembership ClusterOf(V2Store store, IReadOnlyList<RestoredMember> members) => new(
        members.ToDictionary(founder => founder.Id, founder => MemberJson.WriteContext(founder.Record)),
        Removed: [],
        store.Peek(ClusterKeys.Version)?.Value is { } version ? Encoding.UTF8.GetString(version) : null);

    private MemberRecord Record => new() { Id = Id, Name = Name, PeerUrls = [.. PeerUrls] };

    private static CommandException InvalidFlag(string problem) => new(ExitCode.BadArguments, $"Error:  --initial-cluster: {problem}");

    private static bool IsPeerUrl(string text) => Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme switch
    {
        "http" or "https" => url.PathAndQuery == "/" && text.EndsWith($":{url.Port}", StringComparison.Ordinal),
        "unix" or "unixs" => GoUrl.ValidateMemberUrl(text).Length == 0,
        _ => false,
    };
}
