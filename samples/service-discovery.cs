#:package Netcd.Client@*

// Two service instances register, here from one program, and a client tracks which are alive.

using Netcd.Client;
using Netcd.Client.Contents;
using Netcd.Client.Services;

using var client = new NetcdClient(new Uri(args is [var url, ..] ? url : "http://127.0.0.1:2379"));

var first = await ServiceRegistration.StartAsync(client, "/samples/mail/host-1", "http://10.0.0.1:8080");
var second = await ServiceRegistration.StartAsync(client, "/samples/mail/host-2", "http://10.0.0.2:8080");

await foreach (var content in DirectoryContent.WatchAsync(client, "/samples/mail"))
{
    Console.WriteLine($"Mail is at: {string.Join(", ", content.Keys.Values.Select(key => key.Value))}");
    if (content.Keys.Count == 0)
    {
        break;
    }

    // TTL refreshes do not notify the watcher. Removing a registration does.
    await (content.Keys.Count == 2 ? first : second).DisposeAsync();
}
