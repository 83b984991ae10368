using Netcd.Api.Tests.Running;

namespace Netcd.Api.Tests.Health;

public sealed class ProbeEndpointTests
{
    private const string AllReady =
        "[+]data_corruption ok\n[+]serializable_read ok\n[+]linearizable_read ok\n[+]non_learner ok\n[+]disk_space ok\nok\n";

    [Theory]
    [InlineData("/livez", "ok\n")]
    [InlineData("/livez?verbose", "[+]serializable_read ok\nok\n")]
    [InlineData("/livez/serializable_read", "ok\n")]
    [InlineData("/readyz", "ok\n")]
    [InlineData("/readyz?verbose", AllReady)]
    [InlineData(
        "/readyz?verbose&exclude=data_corruption&exclude=non_learner&exclude=disk_space&exclude=none",
        "[+]serializable_read ok\n[+]linearizable_read ok\nok\n")]
    [InlineData("/readyz/linearizable_read?verbose", "[+]linearizable_read ok\nok\n")]
    public async Task A_healthy_member_passes_its_checks(string target, string body)
    {
        await using var server = await ApiServer.StartAsync();

        var response = await server.GetAsync(target);

        Assert.Equal(200, response.Status);
        Assert.Equal(body, response.Body);
        Assert.Equal(("text/plain; charset=utf-8", "nosniff"), (response["Content-Type"], response["X-Content-Type-Options"]));
    }

    [Fact]
    public async Task A_stopped_member_reports_which_checks_fail_and_why()
    {
        await using var server = await ApiServer.StartAsync();
        await server.Member.StopAsync();

        var response = await server.GetAsync("/readyz?exclude=linearizable_read");

        Assert.Equal(503, response.Status);
        Assert.Equal(
            "[+]data_corruption ok\n[-]serializable_read failed: etcdserver: server stopped\n[+]non_learner ok\n[+]disk_space ok\n\n",
            response.Body);
    }

    [Fact]
    public async Task A_learner_is_live_but_not_ready()
    {
        await using var server = await ApiServer.StartLearnerAsync();

        var response = await server.GetAsync("/readyz?exclude=linearizable_read");

        Assert.Equal(503, response.Status);
        Assert.Contains(
            "[-]non_learner failed: this member has not caught up with the others yet\n", response.Body, StringComparison.Ordinal);
        Assert.Equal(200, (await server.GetAsync("/livez")).Status);
    }

    [Theory]
    [InlineData("/health", 503)]
    [InlineData("/health?serializable=false", 503)]
    [InlineData("/health?serializable=true", 200)]
    public async Task A_serializable_health_check_needs_no_leader(string target, int status)
    {
        await using var server = await ApiServer.StartLearnerAsync();

        Assert.Equal(status, (await server.GetAsync(target)).Status);
        await server.Member.StopAsync();
        Assert.Equal(503, (await server.GetAsync(target)).Status);
    }

    [Fact]
    public async Task Each_check_is_counted()
    {
        await using var server = await ApiServer.StartAsync();
        await server.GetAsync("/livez");
        await server.GetAsync("/readyz/disk_space");

        var metrics = (await server.GetAsync("/metrics")).Body.Split('\n');

        Assert.Equal(
            [
                "etcd_server_healthcheck{name=\"disk_space\",type=\"readyz\"} 1",
                "etcd_server_healthcheck{name=\"serializable_read\",type=\"livez\"} 1",
                "etcd_server_healthchecks_total{name=\"disk_space\",status=\"success\",type=\"readyz\"} 1",
                "etcd_server_healthchecks_total{name=\"serializable_read\",status=\"success\",type=\"livez\"} 1",
            ],
            metrics.Where(line => line.StartsWith("etcd_server_healthcheck", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("/livez/")]
    [InlineData("/livezx")]
    [InlineData("/readyz/none")]
    [InlineData("/livez/linearizable_read")]
    public async Task An_unknown_check_is_not_found(string target)
    {
        await using var server = await ApiServer.StartAsync();

        Assert.Equal(404, (await server.GetAsync(target)).Status);
    }

    [Fact]
    public async Task Other_methods_are_rejected()
    {
        await using var server = await ApiServer.StartAsync();

        Assert.Equal(405, (await server.SendAsync("POST", "/readyz")).Status);
    }
}
