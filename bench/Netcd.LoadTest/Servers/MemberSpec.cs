namespace Netcd.LoadTest.Servers;

/// <summary>The bootstrap settings of a member.</summary>
/// <param name="Name">The member's name.</param>
/// <param name="PeerUrl">The URL at which its peers reach it.</param>
/// <param name="InitialCluster">The value of <c>--initial-cluster</c>.</param>
internal sealed record MemberSpec(string Name, string PeerUrl, string InitialCluster)
{
    /// <summary>The same port, by address.</summary>
    public string ListenPeerUrl => $"{new Uri(PeerUrl).Scheme}://127.0.0.1:{new Uri(PeerUrl).Port}";

    public static MemberSpec Standalone() => ForCluster(memberCount: 1)[0];

    /// <summary>Creates the settings of all members of a cluster, on free ports.</summary>
    /// <param name="memberCount">The size of the cluster.</param>
    /// <param name="hostOf">Returns the scheme and host of a member's peer URL from its name; null for plain HTTP by address.</param>
    public static IReadOnlyList<MemberSpec> ForCluster(int memberCount, Func<string, string>? hostOf = null)
    {
        var members = Enumerable.Range(start: 0, memberCount)
            .Select(number => (Name: $"n{number}", Url: $"{hostOf?.Invoke($"n{number}") ?? "http://127.0.0.1"}:{FreePort.Find()}"))
            .ToArray();
        var cluster = string.Join(',', members.Select(member => $"{member.Name}={member.Url}"));
        return [.. members.Select(member => new MemberSpec(member.Name, member.Url, cluster))];
    }
}
