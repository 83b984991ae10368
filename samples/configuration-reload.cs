#:package Netcd.Extensions.Configuration@*

// Loads configuration from keys and reloads it when they change.

using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;
using Netcd.Client;
using Netcd.Extensions.Configuration;

var cluster = new NetcdClientOptions { Endpoints = [new Uri(args is [var url, ..] ? url : "http://127.0.0.1:2379")] };
using var client = new NetcdClient(cluster);
await client.Keys.SetAsync("/samples/app/Greeting/Text", "Hello");

var configuration = new ConfigurationBuilder()
    .AddNetcd("/samples/app/", options =>
    {
        options.Client = cluster;
        options.OnError = failure => Console.Error.WriteLine(failure.Message);
    })
    .Build();
Console.WriteLine($"{configuration["Greeting:Text"]}, world.");

var changed = new TaskCompletionSource();
using var watching = ChangeToken.OnChange(configuration.GetReloadToken, () => changed.TrySetResult());
await client.Keys.SetAsync("/samples/app/Greeting/Text", "Good morning");
await changed.Task;
Console.WriteLine($"{configuration["Greeting:Text"]}, world.");
