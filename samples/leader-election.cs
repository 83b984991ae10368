#:package Microsoft.Extensions.Hosting@11.0.1
#:package Netcd.Extensions.Client@*

// Start this several times. Only the leader writes reports. When it exits, another process takes over at once.

using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Client.V3;
using Netcd.Client.V3.Concurrency;
using Netcd.Client.V3.Transactions;
using Netcd.Extensions.Hosting;

var builder = Host.CreateApplicationBuilder();
builder.Configuration["ConnectionStrings:store"] = args is [var url, ..] ? url : "http://127.0.0.1:2379"; // Or in appsettings.json.
builder.AddNetcdV3Client("store");
builder.Services.AddHostedService<Reports>();
await builder.Build().RunAsync();

sealed class Reports(INetcdV3Client client, IHostApplicationLifetime program, ILogger<Reports> logger)
    : V3LeaderService(client, "/samples/elections/reports", logger)
{
    protected override async Task ExecuteAsLeaderAsync(IV3Leadership leadership, CancellationToken stoppingToken)
    {
        for (var number = 1; number <= 3; number++)
        {
            // The condition stops a leader that was replaced while it was paused.
            var write = new V3Transaction().If(leadership.IsOwner).Then(V3Operation.Put("/samples/report", $"{number}"));
            if (!(await Client.CommitAsync(write, stoppingToken)).Succeeded)
            {
                return;
            }

            Console.WriteLine($"Report {number} of leader {leadership.FencingToken}");
            await Task.Delay(200, stoppingToken);
        }

        program.StopApplication();
    }
}
