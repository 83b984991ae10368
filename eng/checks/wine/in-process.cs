#:project ../../../src/Netcd.Testing/Netcd.Testing.csproj
#:property PublishAot=false
#:property SelfContained=true
#:property RestorePackagesWithLockFile=false

// Uses the libraries as a Windows program does. proof.py runs it with a data directory, or without one for the test cluster.

using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Embedded;
using Netcd.Testing;

var longValue = new string('v', 100); // A shorter one would stay in the index.
if (args is [var directory])
{
    await using var member = await EmbeddedMember.StartAsync(new EmbeddedMemberOptions
    {
        DataDirectory = directory,
        ListenClientUrls = "http://127.0.0.1:21090",
        ListenPeerUrls = "http://127.0.0.1:21190",
    });
    using var client = new NetcdClient(member.Endpoints);
    var starts = $"{await client.Keys.FindValueAsync("/starts")}x";
    await client.Keys.SetAsync("/starts", starts);
    using var v3 = new NetcdV3Client("http://127.0.0.1:21090");
    await v3.PutAsync("starts", await v3.GetStringAsync("starts") + longValue);
    Console.Write($"{starts},{(await v3.GetStringAsync("starts"))?.Length}");
    return;
}

await using var cluster = await NetcdTestCluster.StartAsync(3);
await cluster.Client.Keys.SetAsync("/colour", "blue");
var leader = await cluster.FindLeaderAsync();
await leader.KillAsync();
Console.Write(await cluster.Client.Keys.FindValueAsync("/colour"));
await leader.StartAsync();
await cluster.Client.Keys.SetAsync("/colour", ",green");
Console.Write(await cluster.Client.Keys.FindValueAsync("/colour"));
await cluster.V3Client.PutAsync("long", longValue);
using var local = new NetcdV3Client(leader.Endpoint.GetLeftPart(UriPartial.Authority));
await local.GetStringAsync("long"); // It has the value then, and its stop commits it to db.
await leader.StopAsync();
await leader.StartAsync();
Console.Write($",{(await local.GetStringAsync("long"))?.Length}");
