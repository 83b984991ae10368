namespace Netcd.LoadTest.Servers;

/// <summary>The bootstrap settings of a member.</summary>
/// <param name="Name">The member's name.</param>
/// <param name="PeerUrl">The URL at which its peers reach it.</param>
/// <param name="InitialCluster">The value of <c>--initial-cluster</c>.</param>
internal sealed record MemberSpec(string Name, string PeerUrl, string InitialCluster)
{
    public static MemberSpec Standalone() => ForCluster(memberCount: 1)[0];

    /// <summary>Creates the settings of all members of a cluster, on free ports.</summary>
    public static IReadOnlyList<MemberSpec> ForCluster(int memberCount)
    {
        var members = Enumerable.Range(start: 0, memberCount)
            .Select(number => (Name: $"n{number}", Url: $"http://127.0.0.1:{FreePort.Find()}"))
            .ToArray();
        var cluster = string.Join(',', members.Select(member => $"{member.Name}={member.Url}"));
        return [.. members.Select(member => new MemberSpec(member.Name, member.Url, cluster))];
    }
}
