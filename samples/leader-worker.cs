#:package Netcd.Extensions.Hosting@*

// Start this several times. Only the leader writes reports. When it exits, another process takes over at once.

using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Client;
using Netcd.Client.Elections;
using Netcd.Extensions.Hosting;

var builder = Host.CreateApplicationBuilder();
builder.Services.AddNetcdClient(args is [var url, ..] ? url : "http://127.0.0.1:2379");
builder.Services.AddHostedService<Reports>();
await builder.Build().RunAsync();

sealed class Reports(NetcdClient client, IHostApplicationLifetime program, ILogger<Reports> logger)
    : LeaderService(client, "/samples/reports", logger)
{
    protected override async Task ExecuteAsLeaderAsync(Leadership leadership, CancellationToken stoppingToken)
    {
        for (var number = 1; number <= 3; number++)
        {
            Console.WriteLine($"Report {number} of leader {leadership.Term}");
            await Task.Delay(200, stoppingToken);
        }

        program.StopApplication();
    }
}
