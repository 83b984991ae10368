using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Server.Admission;
using Netcd.Server.V2.Auth;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Concurrent changes of users and roles through several members.</summary>
public sealed class AuthChangeTests
{
    [Fact]
    public async Task Concurrent_changes_of_a_user_lose_no_update()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var (one, other) = (Changes(cluster["a"]), Changes(cluster["b"]));
        AssertDone(await cluster.TickUntilDoneAsync(one.CreateUserAsync(
            new UserAccount { Name = "u", Roles = ["r1", "r2"] }, "old"u8.ToArray())));

        // Hashing the password is slow, and the roles change meanwhile.
        var password = one.UpdateUserAsync("u", "new"u8.ToArray(), grant: [], revoke: []);
        AssertDone(await cluster.TickUntilDoneAsync(other.UpdateUserAsync("u", default, grant: ["r3"], revoke: ["r2"])));
        AssertDone(await cluster.TickUntilDoneAsync(password));
        // Also makes member b catch up.
        AssertDone(await cluster.TickUntilDoneAsync(other.UpdateUserAsync("u", default, grant: ["r4"], revoke: [])));

        var user = cluster["b"].V2AuthRecords.FindUser("u"u8)?.User ?? throw new InvalidOperationException("It is there.");
        Assert.Equal(["r1", "r3", "r4"], user.Roles.AsEnumerable());
        Assert.True(PasswordHash.Verify("new"u8, user.PasswordHash));
    }

    [Fact]
    public async Task Concurrent_changes_of_a_role_lose_no_update()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var changes = cluster.Members.Select(Changes).ToArray();
        AssertDone(await cluster.TickUntilDoneAsync(changes[0].CreateRoleAsync(
            new V2Role { Name = "r", Permissions = new V2KeyPermissions { Read = ["/secret/*"], Write = [] } })));

        var granting = Enumerable.Range(0, 12)
            .Select(i => changes[i % 3].UpdateRoleAsync("r", new V2KeyPermissions { Read = [$"/{i}"] }, revoke: null)).ToArray();
        var revoking = changes[1].UpdateRoleAsync("r", grant: null, new V2KeyPermissions { Read = ["/secret/*"] });
        AssertDone(await cluster.TickUntilDoneAsync(revoking));
        Assert.All(await cluster.TickUntilDoneAsync(Task.WhenAll(granting)), AssertDone);
        await cluster.TickAsync(2);

        var role = cluster["c"].V2AuthRecords.FindRole("r"u8) ?? throw new InvalidOperationException("It is there.");
        Assert.Equal(Enumerable.Range(0, 12).Select(i => $"/{i}").Order(StringComparer.Ordinal), role.Permissions.Read.AsEnumerable());
    }

    [Fact]
    public async Task Changes_that_queue_without_a_quorum_do_not_take_a_timeout_each()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var (member, changes) = (cluster["a"], Changes(cluster["a"]));
        cluster.Network.Isolate(member.Id);
        var startedAt = cluster.Clock.GetTimestamp();

        var queued = Enumerable.Range(0, 6).Select(i => changes.CreateRoleAsync(new V2Role { Name = $"r{i}" })).ToArray();

        Assert.All(await cluster.TickUntilDoneAsync(Task.WhenAll(queued)), static r => Assert.IsType<V2AuthResult<V2Role>.Failed>(r));
        Assert.InRange(cluster.Clock.GetElapsedTime(startedAt), TimeSpan.Zero, member.RequestTimeout * 4);
        cluster.Network.Reconnect(member.Id);
        await cluster.TickAsync(count: 50);
        AssertDone(await cluster.TickUntilDoneAsync(changes.CreateRoleAsync(new V2Role { Name = "later" })));
    }

    private static V2AuthAdmin Changes(Member member) => new(member.Proposals, member.V2AuthRecords, member.Threads, NullLogger.Instance);

    private static void AssertDone<T>(V2AuthResult<T> result) => Assert.IsType<V2AuthResult<T>.Done>(result);
}
