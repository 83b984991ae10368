using Netcd.Server.Cluster;

namespace Netcd.Server.Tests.Cluster;

/// <summary>The steps of <c>--rejoin</c>, which is the executable's flag.</summary>
internal static class Rejoin
{
    /// <summary>Removes a stopped member if it is listed, adds it again, and starts it on an empty disk.</summary>
    public static async Task<Member> RunAsync(RunningCluster cluster, string name)
    {
        var leader = await cluster.LeaderAsync();
        foreach (var old in leader.Cluster.Members.Values.Where(member => member.Name == name))
        {
            await ChangeAsync(leader.Changes.RemoveAsync(old.Id, isForced: false, CancellationToken.None));
        }

        await ChangeAsync(leader.Changes.AddAsync([RunningCluster.UrlOf(name)], isForced: false, CancellationToken.None));
        await cluster.TickAsync(2);
        cluster.PrepareDisk(name);
        var names = leader.Cluster.Members.Values.Select(member => member.IsStarted ? member.Name : name);
        var joined = await cluster.StartAsync(
            name, options => options with { JoinsExisting = true, InitialCluster = [.. names.Select(RunningCluster.InitialMemberOf)] });
        await cluster.PublishedAsync();
        await cluster.TickUntilAsync(() => leader.Cluster.LearnerCount == 0, "its promotion");
        return joined;

        async Task ChangeAsync(ValueTask<MembershipResult> change) =>
            Assert.IsType<MembershipResult.Done>(await cluster.TickUntilDoneAsync(change.AsTask()));
    }
}
