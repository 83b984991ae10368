#:package Aspire.Hosting.AppHost@17.0.3
#:package Netcd.Aspire.Hosting@*
#:package Netcd.Client.V3@*

// An Aspire app host that runs netcd, and uses its connection string as a service would. A host with your own services would call Run.
// Aspire needs its command line: either aspire, or the SDK's dnx, which downloads it, must be on PATH.

using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Netcd.Aspire.Hosting;
using Netcd.Client.V3;

var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { Args = args, DisableDashboard = true });
var store = builder.AddNetcd("store", command: builder.Configuration["netcd"] ?? "netcd");

await using var app = builder.Build();
await app.StartAsync();
await app.ResourceNotifications.WaitForResourceHealthyAsync("store");
var connectionString = await store.Resource.ConnectionStringExpression.GetValueAsync(default);
Console.WriteLine($"The store is healthy at {connectionString}");

using (var client = new NetcdV3Client(connectionString!))
{
    var revision = await client.PutAsync("colour", "blue");
    var colour = await client.GetStringAsync("colour");
    Console.WriteLine($"{Path.GetFileName(store.Resource.Command)} has stored {colour} at revision {revision}.");
}

await app.StopAsync();
