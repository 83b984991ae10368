using System.Buffers;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Server.Admission;
using Netcd.Server.Options;
using Netcd.Server.Time;
using Netcd.Store.V2;
using Netcd.Store.V2.Json;
using Netcd.TestKit.Fixtures;
using Netcd.TestKit.Network;

namespace Netcd.Server.Tests;

/// <summary>
/// Opens data directories written by real members. Works below the API, which would serve no keys with authentication enabled.
/// </summary>
[Trait("Threads", "Real")]
public class FixtureDirectoryTests
{
    [Fact]
    public async Task A_directory_with_authentication_opens_with_its_keys_indexes_members_and_ID()
    {
        using var fixture = EtcdFixture.Unpack("etcd-2.3.8-auth");
        var before = fixture.Facts.GetProperty("state_before_shutdown");
        var options = new MemberOptions { Name = "ignored", DataDirectory = Assert.Single(fixture.DataDirectories) };

        await using var member = await StartAsync(options);

        var index = ulong.Parse(before.GetProperty("final_headers").GetProperty("X-Etcd-Index").GetString()!);
        Assert.Equal(index + 1, member.V2Store.CurrentIndex); // The restart published the member's attributes.
        Assert.Equal(before.GetProperty("cluster_id").GetString(), member.ClusterId.ToString());
        Assert.Equal(Dialect.Etcd23, member.Dialect);
        Assert.Equal("2.3.0", member.Cluster.Version);
        Assert.Equal("true"u8.ToArray(), member.V2Store.Peek(KeyPath.Parse("/2/enabled"))?.Value);
        var recorded = before.GetProperty("members").GetProperty("body").GetProperty("members")[0];
        Assert.Equal(recorded.GetProperty("id").GetString(), Assert.Single(member.Cluster.Members.Values).Id.ToString());
        var expected = JsonNode.Parse(before.GetProperty("keys").GetProperty("body").GetRawText());
        Assert.True(JsonNode.DeepEquals(WithoutTtl(expected), WithoutTtl(ListAllKeys(member))), "the keys differ");
    }

    [Fact]
    public async Task Converting_a_2_3_directory_to_3_4_raises_the_cluster_version()
    {
        using var fixture = EtcdFixture.Unpack("etcd-2.3.8-single");
        var options = new MemberOptions
        {
            Name = "ignored",
            DataDirectory = Assert.Single(fixture.DataDirectories),
            Dialect = Dialect.Etcd34,
        };

        await using var member = await StartAsync(options);

        Assert.Equal(Dialect.Etcd34, member.Dialect);
        Assert.Equal("3.4.0", member.Cluster.Version);
    }

    /// <summary>
    /// Directories written by netcd's first release in each dialect, and by etcd 3.5.9 (v2 keys only, cluster version 3.5).
    /// </summary>
    [Theory]
    [InlineData("netcd-12f1fac-r23", Dialect.Etcd23, "2.3.0")]
    [InlineData("netcd-12f1fac-r34", Dialect.Etcd34, "3.4.0")]
    [InlineData("etcd-3.5.9-v2", Dialect.Etcd34, "3.5.0")]
    public async Task A_directory_of_another_release_opens_intact_and_accepts_writes(string name, Dialect dialect, string version)
    {
        using var fixture = EtcdFixture.Unpack(name);
        var options = new MemberOptions
        {
            Name = "ignored",
            DataDirectory = Assert.Single(fixture.DataDirectories),
            SnapshotCount = 10,
        };
        var expected = WithoutTtl(JsonNode.Parse(fixture.Facts.GetRawText()));
        for (var start = 0; start < 3; start++)
        {
            await using var member = await StartAsync(options);
            Assert.Equal((dialect, version), (member.Dialect, member.Cluster.Version));
            Assert.True(JsonNode.DeepEquals(expected, WithoutTtl(ListAllKeys(member))), $"the keys differ at start {start}");
            AssertUsers(member, isExpected: name.StartsWith("netcd", StringComparison.Ordinal));
            for (var i = 0; i < 20; i++)
            {
                await member.Proposals.ProposeAsync(RunningMember.Put("/app/new", $"{start} {i}"), CancellationToken.None);
            }

            expected = WithoutTtl(ListAllKeys(member));
            await member.StopAsync(); // A snapshot was taken, which also wrote the membership to the backend, where etcd 3.6 reads it.
            AssertBackend(options.DataDirectory, dialect, $"{member.Id}{{\"id\":{member.Id.Value},", $"clusterVersion{version}");
        }
    }

    private static void AssertBackend(string directory, Dialect dialect, params string[] texts)
    {
        var backend = Path.Combine(directory, "member/snap/db");
        Assert.Equal(dialect == Dialect.Etcd34, File.Exists(backend));
        if (dialect == Dialect.Etcd34)
        {
            var content = Encoding.Latin1.GetString(File.ReadAllBytes(backend));
            Assert.All(texts, text => Assert.Contains(text, content, StringComparison.Ordinal));
        }
    }

    private static void AssertUsers(Member member, bool isExpected)
    {
        Assert.Equal(isExpected, member.V2AuthRecords.IsEnabled);
        if (isExpected)
        {
            Assert.True(PasswordHash.Verify("secret"u8, member.V2AuthRecords.FindUser("root"u8)!.User.PasswordHash));
            Assert.True(PasswordHash.Verify("wonder"u8, member.V2AuthRecords.FindUser("al"u8)!.User.PasswordHash));
            Assert.NotNull(member.V2AuthRecords.FindRole("app"u8));
        }
    }

    private static async Task<Member> StartAsync(MemberOptions options)
    {
        var network = new MemoryNetwork(TimeProvider.System);
        var member = await Member.StartAsync(
            options, new PhysicalFileSystem(), TimeProvider.System, NullLoggerFactory.Instance, network.Connect, network,
            CancellationToken.None);
        await member.Published;
        return member;
    }

    private static JsonNode? ListAllKeys(Member member)
    {
        var output = new ArrayBufferWriter<byte>();
        var root = Assert.IsType<V2GetResult.Found>(member.V2Store.Get(KeySpaces.Client));
        V2ResponseJson.WriteGet(output, root.Node, recursive: true, TimeProvider.System.NowNs(), offsetNs: 0);
        return JsonNode.Parse(output.WrittenSpan);
    }

    /// <summary>Removes the remaining TTLs, which depend on the time of the read.</summary>
    private static JsonNode? WithoutTtl(JsonNode? node)
    {
        if (node is JsonObject fields)
        {
            fields.Remove("ttl");
            foreach (var (_, value) in fields)
            {
                WithoutTtl(value);
            }
        }
        else if (node is JsonArray items)
        {
            foreach (var item in items)
            {
                WithoutTtl(item);
            }
        }

        return node;
    }
}
