#:project ../../src/Netcd.Testing/Netcd.Testing.csproj
#:property PublishAot=false
#:property SelfContained=true
#:property RestorePackagesWithLockFile=false

// Uses the libraries as a Windows program does. proof.py runs it with a data directory, or without one for the test cluster.

using Netcd.Client;
using Netcd.Embedded;
using Netcd.Testing;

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
    Console.Write(starts);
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
