#:package Netcd.Extensions.Configuration@*

// Loads configuration from v3 keys and reloads it when they change.

using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;
using Netcd.Client.V3;
using Netcd.Extensions.Configuration;

var connectionString = args is [var url, ..] ? url : "http://127.0.0.1:2379";
using var client = new NetcdV3Client(connectionString);
await client.PutAsync("/samples/app/Greeting/Text", "Hello");

var configuration = new ConfigurationBuilder().AddNetcdV3("/samples/app/", connectionString).Build();
Console.WriteLine($"{configuration["Greeting:Text"]}, world.");

var changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
using var watching = ChangeToken.OnChange(configuration.GetReloadToken, () => changed.TrySetResult());
await client.PutAsync("/samples/app/Greeting/Text", "Good morning");
await changed.Task;
Console.WriteLine($"{configuration["Greeting:Text"]}, world.");
