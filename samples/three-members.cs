#:package Netcd.Testing@*

// Runs three members in one process. The client keeps working when one stops.

using Netcd.Testing;

await using var cluster = await NetcdTestCluster.StartAsync(3);
await cluster.Client.Keys.SetAsync("/colour", "blue");

var leader = await cluster.FindLeaderAsync();
await leader.StopAsync();

Console.WriteLine($"The colour is {await cluster.Client.Keys.FindValueAsync("/colour")}, without the first leader.");
await cluster.Client.Keys.SetAsync("/colour", "green");
await leader.StartAsync();
Console.WriteLine($"The colour is {await cluster.Client.Keys.FindValueAsync("/colour")}, with all three.");
