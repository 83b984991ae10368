using Netcd.Api.Tests.Running;
using Netcd.Server.Admission;

namespace Netcd.Api.Tests.Keys;

public sealed class ClientLimitTests
{
    [Fact]
    public async Task A_user_beyond_its_rate_gets_429_but_may_refresh_and_only_root_sees_who_it_is()
    {
        await using var server = await ApiServer.StartAsync();
        await server.SetUpAuthAsync();
        server.Member.Clients.Limits.Apply(LimitsFile.Parse("user root requests=1"));
        Assert.Equal(201, (await server.SendAsAsync("root:pw", "PUT", "/v2/keys/app/locks/a", "value=1&ttl=60")).Status);

        var refused = await server.SendAsAsync("root:pw", "GET", "/v2/keys/app/locks/a");

        Assert.Equal((429, "1"), (refused.Status, refused["Retry-After"]));
        Assert.Contains("limit requests=1 of user root", refused.Body, StringComparison.Ordinal);
        Assert.Equal(200, (await server.SendAsAsync("root:pw", "PUT", "/v2/keys/app/locks/a", "refresh=true&ttl=60")).Status);
        Assert.Equal(200, (await server.GetAsync("/v2/keys/app/locks/a")).Status);
        Assert.Equal(401, (await server.GetAsync("/netcd/clients")).Status);
        Assert.Matches(
            """^{"clients":\[{"name":"user root","requests":3,"bytes":\d{3},.*"overLimit":1,"prefixes":\["/app/locks/"\]},{"name":"addr""",
            (await server.SendAsAsync("root:pw", "GET", "/netcd/clients")).Body);
    }

    [Fact]
    public async Task A_refresh_that_would_create_its_key_counts_toward_the_rate()
    {
        await using var server = await ApiServer.StartAsync();
        server.Member.Clients.Limits.Apply(LimitsFile.Parse("certificate app requests=1"));
        var app = server.ConnectWithCertificate("app");
        Assert.Equal(201, (await app.SendAsync("PUT", "/v2/keys/a", "value=1&ttl=60")).Status);

        Assert.Equal(429, (await app.SendAsync("PUT", "/v2/keys/b", "refresh=true&ttl=60&prevExist=false")).Status);
        Assert.Equal(200, (await app.SendAsync("PUT", "/v2/keys/a", "refresh=true&ttl=60&prevExist=true")).Status);
        Assert.Equal(404, (await app.SendAsync("PUT", "/v2/keys/b", "refresh=true&ttl=60")).Status);
    }

    [Fact]
    public async Task A_request_with_a_wrong_password_counts_to_its_address()
    {
        await using var server = await ApiServer.StartAsync();
        await server.SetUpAuthAsync();

        Assert.Equal(401, (await server.SendAsAsync("root:wrong", "GET", "/v2/keys/app/locks/a")).Status);

        var client = Assert.Single(server.Member.Clients.ReadUsage(), static usage => usage.Prefixes.Contains("/app/locks/"));
        Assert.StartsWith("address ", client.Name, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_listing_of_a_flood_is_whole_under_contention()
    {
        await using var server = await ApiServer.StartAsync();
        for (var i = 0; i < 10; i++)
        {
            await server.SendAsync("PUT", $"/v2/keys/app/{i}", $"value={new string('x', 60_000)}");
        }

        var alone = (await server.GetAsync("/v2/keys/app")).Body;
        server.Member.Clients.ReportContention();

        var listings = await Task.WhenAll(
            Enumerable.Range(0, 16).Select(_ => server.ConnectWithCertificate("app").SendAsync("GET", "/v2/keys/app", form: "")));

        Assert.All(listings, listing => Assert.Equal(alone, listing.Body));
    }

    [Fact]
    public async Task A_watch_counts_until_it_ends()
    {
        await using var server = await ApiServer.StartAsync();
        server.Member.Clients.Limits.Apply(LimitsFile.Parse("certificate app watches=1"));
        var (first, second) = (server.ConnectWithCertificate("app"), server.ConnectWithCertificate("app"));
        await server.SendAsync("PUT", "/v2/keys/old", "value=1");
        var past = $"/v2/keys/old?wait=true&waitIndex={server.Member.V2Store.CurrentIndex}";

        Assert.Equal(200, (await first.SendAsync("GET", past, form: "")).Status);
        await first.WriteAsync("GET", "/v2/keys/a?wait=true", form: "");
        Assert.StartsWith("HTTP/1.1 200", await first.ReadHeadAsync(), StringComparison.Ordinal);

        Assert.Equal(429, (await second.SendAsync("GET", past, form: "")).Status);
    }
}
