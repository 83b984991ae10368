#:package Netcd.Embedded@*
#:package Netcd.Client@*

// Embeds a member in this program and uses it to count the program's starts.

using Netcd.Client;
using Netcd.Embedded;

await using var member = await EmbeddedMember.StartAsync(new EmbeddedMemberOptions
{
    DataDirectory = args is [var directory, ..] ? directory : "embedded-member.data",
    ListenClientUrls = args is [_, var clients, ..] ? clients : "http://127.0.0.1:12379",
    ListenPeerUrls = args is [_, _, var peers] ? peers : "http://127.0.0.1:12380",
});
using var client = new NetcdClient(member.Endpoints);

var starts = int.Parse(await client.Keys.FindValueAsync("/starts") ?? "0") + 1;
await client.Keys.SetAsync("/starts", $"{starts}");
Console.WriteLine($"This program was started {starts} times.");
