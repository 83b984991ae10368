using Netcd.Api.Tests.Running;
using Netcd.Server.Admission;

namespace Netcd.Api.Tests.Keys;

public sealed class V2PrefixQuotaTests
{
    [Fact]
    public async Task A_full_directory_takes_only_writes_that_add_nothing()
    {
        await using var server = await ApiServer.StartAsync();
        Assert.Equal(201, (await server.SendAsync("PUT", "/v2/keys/app/deep/a", "value=1234&ttl=60")).Status);
        server.Member.Prefixes.Apply(LimitsFile.Parse("prefix /app keys=2 bytes=1000"));
        Assert.Equal(201, (await server.SendAsync("POST", "/v2/keys/app", "value=1")).Status);

        var refused = await server.SendAsync("POST", "/v2/keys/app", "value=1");

        Assert.Equal(403, refused.Status);
        Assert.StartsWith(
            """{"errorCode":111,"message":"Quota exceeded","cause":"etcdserver: quota exceeded: limit keys=2 of prefix /app;""",
            refused.Body, StringComparison.Ordinal);
        var larger = await server.SendAsync("PUT", "/v2/keys/app/deep/a", $"value={new string('x', 600)}");
        Assert.Contains("limit bytes=1000 of", larger.Body, StringComparison.Ordinal);
        Assert.Equal(200, (await server.SendAsync("PUT", "/v2/keys/app/deep/a", "refresh=true&ttl=60")).Status);
        Assert.Equal(404, (await server.SendAsync("PUT", "/v2/keys/app/gone", "refresh=true&ttl=60&prevExist=true")).Status);
        Assert.Equal(200, (await server.SendAsync("PUT", "/v2/keys/app/deep/a", "value=4321")).Status);
        Assert.Equal(201, (await server.SendAsync("PUT", "/v2/keys/apple", $"value={new string('x', 2000)}")).Status);
        Assert.Equal(200, (await server.SendAsync("DELETE", "/v2/keys/app/deep?recursive=true")).Status);
        Assert.Equal(201, (await server.SendAsync("POST", "/v2/keys/app", "value=1")).Status);

        var metrics = (await server.GetAsync("/metrics")).Body;
        Assert.All(
            ["keys{prefix=\"/app\"} 2", "limit_bytes{prefix=\"/app\"} 1000", "over_limit_total{prefix=\"/app\"} 2"],
            (string series) => Assert.Contains($"\nnetcd_prefix_{series}\n", metrics, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("POST", "/v2/keys/_etcd/queue?refresh=true&ttl=60", 201)]
    [InlineData("PUT", "/new", 200)]
    public async Task A_posted_refresh_and_a_discovery_token_count_as_new_keys(string method, string target, int status)
    {
        await using var server = await ApiServer.StartAsync(corsOrigins: [], isDiscoveryService: true);
        server.Member.Prefixes.Apply(LimitsFile.Parse("prefix /_etcd/ keys=1"));
        Assert.Equal(status, (await server.SendAsync(method, target)).Status);

        var refused = await server.SendAsync(method, target);

        Assert.Equal(403, refused.Status);
        Assert.Contains("quota exceeded: limit keys=1 of prefix /_etcd/;", refused.Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Metrics_that_need_no_certificate_name_no_prefix()
    {
        await using var server = await ApiServer.StartAsync();
        server.Member.Prefixes.HasOpenMetrics = true;
        server.Member.Prefixes.Apply(LimitsFile.Parse("prefix /acme/ bytes=9000"));

        var metrics = (await server.GetAsync("/metrics")).Body;

        Assert.Contains("netcd_prefix_limit_bytes{prefix=\"line 1\"} 9000\n", metrics, StringComparison.Ordinal);
        Assert.DoesNotContain("acme", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_root_sees_the_names_of_prefixes_and_nobody_a_hidden_one()
    {
        await using var server = await ApiServer.StartAsync();
        await server.SendAsync("PUT", "/v2/keys/acme/files/a", $"value={new string('x', 5000)}");
        await server.SendAsync("PUT", "/v2/keys/_secret/a", $"value={new string('x', 5000)}");
        server.Member.Prefixes.Apply(LimitsFile.Parse("prefix /acme/ bytes=9000\nprefix /other/ label=second"));
        await server.SetUpAuthAsync();

        Assert.Equal(401, (await server.GetAsync("/netcd/usage")).Status);
        Assert.Matches(
            """^{"v2":\[{"prefix":"/acme/files/","keys":1,"bytes":5143,"historyBytes":0}\],"v3":\[\],"quotas":\[{"prefix":"/acme/""",
            (await server.SendAsAsync("root:pw", "GET", "/netcd/usage")).Body);
        var metrics = (await server.GetAsync("/metrics")).Body;
        Assert.Contains("_keys{prefix=\"line 1\"} 1\nnetcd_prefix_keys{prefix=\"second\"} 0\n", metrics, StringComparison.Ordinal);
        Assert.DoesNotContain("acme", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_user_sees_only_the_quotas_on_keys_that_it_may_read()
    {
        await using var server = await ApiServer.StartAsync();
        server.Member.Prefixes.Apply(LimitsFile.Parse("prefix /acme/ bytes=9000\nprefix /other/ keys=1"));
        await server.SendJsonAsync("PUT", "/v2/auth/roles/r", """{"role":"r","permissions":{"kv":{"read":["/acme/*"]}}}""");
        await server.SendJsonAsync("PUT", "/v2/auth/users/ann", """{"user":"ann","password":"pw","roles":["r"]}""");
        await server.SetUpAuthAsync();

        Assert.Equal(
            """{"quotas":[{"prefix":"/acme/","keys":0,"bytes":0,"historyBytes":0,"limitBytes":9000}]}""" + "\n",
            (await server.SendAsAsync("ann:pw", "GET", "/netcd/usage?prefix=/acme/a/")).Body);
        Assert.Equal(401, (await server.GetAsync("/netcd/usage?prefix=/acme/")).Status);
        foreach (var prefix in (string[])["/other/", "/", ""])
        {
            Assert.Equal(401, (await server.SendAsAsync("ann:pw", "GET", $"/netcd/usage?prefix={prefix}")).Status);
        }
    }
}
