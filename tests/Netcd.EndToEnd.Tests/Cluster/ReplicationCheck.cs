using Netcd.EndToEnd.Tests.TakeOver;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Cluster;

/// <summary>Runs every kind of v2 operation through each member and compares the results on all members.</summary>
internal static class ReplicationCheck
{
    public static async Task AssertAsync(ProcessCluster cluster)
    {
        foreach (var writer in cluster.Members)
        {
            var directory = $"/every/{writer.Name}/{Guid.NewGuid():N}";
            await WriteAsync(writer, directory);
            var last = await writer.PutAsync($"{directory}/last", "1");
            var expected = await ReadTreeAsync(writer, directory);
            foreach (var reader in cluster.Members)
            {
                await reader.WaitForAsync($"{directory}/last", "1");
                Assert.Equal(expected, await ReadTreeAsync(reader, directory));
                Assert.True((await reader.GetAsync("/v2/keys/")).EtcdIndex >= last.EtcdIndex);
            }
        }
    }

    private static async Task WriteAsync(ProcessMember member, string directory)
    {
        await member.PutAsync($"{directory}/set", "1");
        await member.PutAsync($"{directory}/swapped?prevExist=false", "1");
        await member.PutAsync($"{directory}/swapped?prevValue=1", "2");
        await member.PutAsync($"{directory}/leased?ttl=100000", "1");
        await member.PutAsync($"{directory}/gone", "1");
        Assert.Equal(200, (await member.SendAsync(Delete($"{directory}/gone"))).Status);
        Assert.Equal(201, (await member.SendAsync(Form("PUT", $"{directory}/directory", "dir=true"))).Status);
        Assert.Equal(201, (await member.SendAsync(Form("POST", $"{directory}/queue", "value=job"))).Status);
        Assert.Equal(412, (await member.SendAsync(Form("PUT", $"{directory}/swapped", "value=3&prevValue=1"))).Status);
    }

    private static RawRequest Form(string method, string key, string form) =>
        RawRequest.WithForm(method, $"/v2/keys{key}", form);

    private static RawRequest Delete(string key) =>
        RawRequest.Create("DELETE", $"/v2/keys{key}", headers: [], body: null);

    private static async Task<string> ReadTreeAsync(ProcessMember member, string directory) =>
        VisibleState.WithoutTtls((await member.GetAsync($"/v2/keys{directory}?recursive=true&sorted=true")).Body);
}
