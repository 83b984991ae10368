// Counts an order once, although its request is made twice.

using CountOnce;
using Netcd.Client.V3;

using var client = new NetcdV3Client(args is [var url, ..] ? url : "http://127.0.0.1:2379");
await client.PutAsync("/samples/orders", "0");

// Choose the ID before the first attempt. An ID that the work already has, such as an order number, also survives a restart.
var requestId = $"{Guid.NewGuid()}";
await Counter.IncrementAsync(client, "/samples/orders", requestId);
await Counter.IncrementAsync(client, "/samples/orders", requestId);
Console.WriteLine($"The count is {await client.GetStringAsync("/samples/orders")}.");
