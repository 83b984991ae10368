using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Netcd.Client;
using Netcd.Extensions.Hosting;
using Netcd.Testing;

namespace Netcd.Packages.Tests.Hosting;

/// <summary>Clients for clusters named by connection strings, as an Aspire app host provides them.</summary>
public sealed class ConnectionStringTests
{
    [Fact]
    public async Task Each_name_has_its_own_client_and_health_check()
    {
        await using var orders = await NetcdTestCluster.StartAsync();
        await using var stock = await NetcdTestCluster.StartAsync();
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings
        {
            Args = [$"--ConnectionStrings:orders={orders.Endpoints[0]}", $"--ConnectionStrings:stock={stock.Endpoints[0]}"],
        });
        builder.AddKeyedNetcdClient("orders").AddKeyedNetcdClient("stock").AddNetcdClient("stock");
        using var host = builder.Build();

        await host.Services.GetRequiredKeyedService<NetcdClient>("orders").Keys.SetAsync("/a", "1");
        await stock.Members[0].StopAsync();
        var report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

        Assert.Equal("1", await orders.Client.Keys.FindValueAsync("/a"));
        Assert.Equal(
            [("netcd", HealthStatus.Unhealthy), ("netcd-orders", HealthStatus.Healthy), ("netcd-stock", HealthStatus.Unhealthy)],
            report.Entries.Select(entry => (entry.Key, entry.Value.Status)).Order());
    }

    [Fact]
    public void A_missing_connection_string_is_reported()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());

        Assert.Contains("ConnectionStrings:orders",
            Assert.Throws<InvalidOperationException>(() => builder.AddKeyedNetcdClient("orders")).Message, StringComparison.Ordinal);
    }
}
