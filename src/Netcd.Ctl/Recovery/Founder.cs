using System.Text;
using Netcd.Ctl.CommandLine;
using Netcd.Disk.Backend;
using Netcd.GoText;
using Netcd.Raft;
using Netcd.Server.Membership;
using Netcd.Store;

namespace Netcd.Ctl.Recovery;

/// <summary>A member of a restored cluster.</summary>
internal sealed record Founder(string Name, IReadOnlyList<string> PeerUrls)
{
    public MemberId Id { get; } = new(DataCopy.NewId());

    /// <summary>Reads <c>--initial-cluster</c>; a member with several URLs stands there several times.</summary>
    /// <exception cref="CommandException">It describes no cluster.</exception>
    public static IReadOnlyList<Founder> Parse(string text)
    {
        var pairs = text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(part => part.Split('=', count: 2)).ToArray();
        foreach (var pair in pairs)
        {
            if (pair.Length < 2 || pair[0].Length == 0)
            {
                throw Refuse($"\"{string.Join('=', pair)}\" is not name=URL, such as n1=http://10.0.0.1:2380");
            }

            if (pair[0] is "." or ".." || pair[0].Contains('/', StringComparison.Ordinal))
            {
                throw Refuse($"the name {pair[0]} can't be that of a directory");
            }

            if (!IsPeerUrl(pair[1]))
            {
                throw Refuse($"{pair[1]} is not the peer URL of a member, such as http://10.0.0.1:2380");
            }
        }

        var founders = pairs.GroupBy(pair => pair[0], pair => pair[1]).Select(urls => new Founder(urls.Key, [.. urls.Order(StringComparer.Ordinal)])).ToArray();
        return founders.Length == 0 ? throw Refuse("it names no member")
            : pairs.GroupBy(pair => pair[1]).FirstOrDefault(urls => urls.Count() > 1) is { } twice ? throw Refuse($"{twice.Key} is there twice")
            : founders;
    }

    /// <summary>Puts these members where the store has those of its cluster.</summary>
    public static void Replace(KeyStore store, IReadOnlyList<Founder> founders)
    {
        foreach (var old in new[] { ClusterKeys.Members, ClusterKeys.RemovedMembers })
        {
            store.Delete(old, directory: true, recursive: true, nowNs: 0);
        }

        foreach (var founder in founders)
        {
            Create(ClusterKeys.RaftAttributes(founder.Id), MemberJson.WriteRaftAttributes(founder.Record));
            Create(ClusterKeys.Attributes(founder.Id), MemberJson.WriteAttributes(founder.Name, clientUrls: []));
        }

        void Create(KeyPath path, byte[] json) => store.Create(path, directory: false, json, inOrder: false, Expiration.None, nowNs: 0);
    }

    /// <summary>Lowers the cluster version: etcd 2.3 refuses a store whose cluster was 3.0 or later.</summary>
    public static void DowngradeTo23(KeyStore store)
    {
        if (store.Peek(ClusterKeys.Version)?.Value is [>= (byte)'3', ..])
        {
            store.Set(ClusterKeys.Version, directory: false, "2.3.0"u8.ToArray(), Expiration.None, nowNs: 0);
        }
    }

    /// <summary>The cluster as etcd 3 has it beside the store.</summary>
    public static BackendCluster ClusterOf(KeyStore store, IReadOnlyList<Founder> founders) => new(
        founders.ToDictionary(founder => founder.Id, founder => MemberJson.WriteContext(founder.Record)),
        Removed: [],
        store.Peek(ClusterKeys.Version)?.Value is { } version ? Encoding.UTF8.GetString(version) : null);

    private MemberRecord Record => new() { Id = Id, Name = Name, PeerUrls = [.. PeerUrls] };

    private static CommandException Refuse(string problem) => new(ExitCode.BadArguments, $"Error:  --initial-cluster: {problem}");

    private static bool IsPeerUrl(string text) => Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme switch
    {
        "http" or "https" => url.PathAndQuery == "/" && text.EndsWith($":{url.Port}", StringComparison.Ordinal),
        "unix" or "unixs" => GoUrl.MemberUrlProblem(text).Length == 0,
        _ => false,
    };
}
