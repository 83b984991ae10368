#:sdk Aspire.AppHost.Sdk@13.6.5
#:package Nerdbank.MessagePack@1.3.88
#:package Netcd.Aspire.Hosting@*
#:property PublishAot=false

// An Aspire app host that runs netcd. It exits once netcd is healthy. A host with your own services would call Run.

using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Netcd.Aspire.Hosting;

var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { Args = args, DisableDashboard = true });
var store = builder.AddNetcd("store", command: builder.Configuration["netcd"] ?? "netcd");

await using var app = builder.Build();
await app.StartAsync();
await app.ResourceNotifications.WaitForResourceHealthyAsync("store");
Console.WriteLine($"The store is healthy at {await store.Resource.ConnectionStringExpression.GetValueAsync(default)}");
await app.StopAsync();
