using Netcd.TestKit.Clusters;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Cluster;

/// <summary>Users and roles apply on every member, whichever member received the change.</summary>
[Collection(ClusterCollection.Name)]
public sealed class AuthTests
{
    private const string Root = "root:root-pw";

    [Theory]
    [InlineData(1)]
    public async Task An_auth_change_through_one_member_applies_on_all_after_a_quorum_read(int etcdCount)
    {
        var programs = Enumerable.Range(0, 3).Select(i => i < etcdCount ? TestServers.Etcd : TestServers.Netcd);
        await using var cluster = await ProcessCluster.StartAsync(new ProcessClusterOptions { Programs = [.. programs] });
        await SetUpAsync(cluster.Members[2]);
        foreach (var member in cluster.Members)
        {
            await AssertStatusAsync(200, member, "GET", "/v2/keys/a/x?quorum=true", "u:pw0");
        }

        for (var i = 0; i < 3; i++)
        {
            var (changedVia, others) = (cluster.Members[i], cluster.Members.Where(member => member != cluster.Members[i]).ToArray());
            await ChangePasswordAsync(changedVia, others, $"pw{i}", $"pw{i + 1}");
            await ChangeRoleAsync(changedVia, others, $"u:pw{i + 1}");
            await ChangeUserAsync(changedVia, others, $"u:pw{i + 1}");
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    [Trait("Tier", "Release")]
    public Task It_does_so_with_no_etcd_and_with_two(int etcdCount) =>
        An_auth_change_through_one_member_applies_on_all_after_a_quorum_read(etcdCount);

    [Fact]
    public async Task A_lagging_member_rejects_changes_that_use_a_replaced_password()
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, 3));
        await SetUpAsync(cluster.Members[0]);
        var (leader, lagging) = (await cluster.LeaderAsync(), (await cluster.FollowersAsync())[0]);
        await AssertStatusAsync(200, lagging, "GET", "/v2/keys/a/x?quorum=true", Root); // Caches the password.

        lagging.Pause();
        await AssertStatusAsync(200, leader, "PUT", "/v2/auth/users/root", Root, """{"user":"root","password":"new"}""");
        var changes = new[]
        {
            AssertStatusAsync(
                401, lagging, "PUT", "/v2/auth/users/mallory", Root, """{"user":"mallory","password":"m","roles":["root"]}"""),
            AssertStatusAsync(401, lagging, "DELETE", "/v2/auth/enable", Root),
            AssertStatusAsync(401, lagging, "DELETE", "/v2/keys/a/x", Root),
            AssertStatusAsync(401, lagging, "DELETE", $"/v2/members/{leader.Id}", Root),
        };
        lagging.Resume();
        await Task.WhenAll(changes);
        await AssertStatusAsync(404, leader, "GET", "/v2/auth/users/mallory", "root:new");
    }

    private static async Task SetUpAsync(ProcessMember member)
    {
        await AssertStatusAsync(201, member, "PUT", "/v2/keys/a/x", "", "value=1");
        await AssertStatusAsync(201, member, "PUT", "/v2/auth/users/root", "", """{"user":"root","password":"root-pw"}""");
        await AssertStatusAsync(
            201, member, "PUT", "/v2/auth/roles/r", "", """{"role":"r","permissions":{"kv":{"read":["/a/*"]}}}""");
        await AssertStatusAsync(200, member, "PUT", "/v2/auth/users/u", "", """{"user":"u","password":"pw0","roles":["r"]}""");
        await AssertStatusAsync(200, member, "PUT", "/v2/auth/enable", "");
        await AssertStatusAsync(200, member, "DELETE", "/v2/auth/roles/guest", Root);
    }

    private static async Task ChangePasswordAsync(
        ProcessMember changedVia, ProcessMember[] others, string before, string after)
    {
        await AssertStatusAsync(
            200, changedVia, "PUT", "/v2/auth/users/u", Root, $$"""{"user":"u","password":"{{after}}"}""");
        foreach (var other in others)
        {
            await CatchUpAsync(other, refused: $"u:{before}");
            await AssertStatusAsync(401, other, "GET", "/v2/keys/a/x", $"u:{before}");
            await AssertStatusAsync(200, other, "GET", "/v2/keys/a/x", $"u:{after}");
        }
    }

    private static async Task ChangeRoleAsync(ProcessMember changedVia, ProcessMember[] others, string login)
    {
        foreach (var (change, status) in new[] { ("revoke", 401), ("grant", 200) })
        {
            await AssertStatusAsync(
                200, changedVia, "PUT", "/v2/auth/roles/r", Root, $$"""{"role":"r","{{change}}":{"kv":{"read":["/a/*"]} } }""");
            foreach (var other in others)
            {
                await CatchUpAsync(other, refused: status == 401 ? login : null);
                await AssertStatusAsync(status, other, "GET", "/v2/keys/a/x", login);
                await AssertStatusAsync(status, other, "GET", "/v2/keys/a/?recursive=true", login);
            }
        }
    }

    private static async Task ChangeUserAsync(ProcessMember changedVia, ProcessMember[] others, string login)
    {
        foreach (var (change, status) in new[] { ("revoke", 401), ("grant", 200) })
        {
            await AssertStatusAsync(
                200, changedVia, "PUT", "/v2/auth/users/u", Root, $$"""{"user":"u","{{change}}":["r"]}""");
            foreach (var other in others)
            {
                await CatchUpAsync(other, refused: status == 401 ? login : null);
                await AssertStatusAsync(status, other, "GET", "/v2/keys/a/x", login);
            }
        }
    }

    /// <summary>
    /// Does a quorum read. netcd checks permissions after the read index, even on a member that lagged when the request arrived, so the
    /// denied user may send this read. etcd may allow that user one more read.
    /// </summary>
    private static Task CatchUpAsync(ProcessMember member, string? refused) =>
        refused is not null && member.Program.Name == TestServers.Netcd.Name
            ? AssertStatusAsync(401, member, "GET", "/v2/keys/a/x?quorum=true", refused)
            : AssertStatusAsync(200, member, "GET", "/v2/keys/a/x?quorum=true", Root);

    private static async Task AssertStatusAsync(
        int status, ProcessMember member, string method, string target, string login, string? body = null)
    {
        var response = await member.SendAsync(BasicAuth.Request(method, target, login, body));
        Assert.True(
            response.Status == status,
            $"{member.Name} ({member.Program.Name}): {method} {target} as {login} is {response.Status} {response.Body}\n"
                + $"{member.LogTail()}");
    }
}
