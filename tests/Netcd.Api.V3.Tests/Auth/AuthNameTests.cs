using System.Text;
using Netcd.Api.V3.Calls;
using Netcd.Mvcc;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Persistence;
using Netcd.Server;
using Netcd.Server.Options;
using Netcd.Server.Tests;
using Netcd.Simulation.Clients.V3;
using Netcd.TestKit.Files;
using Netcd.Wire;

namespace Netcd.Api.V3.Tests.Auth;

/// <summary>Tests names and passwords that are not UTF-8. Each character of a string here stands for one byte.</summary>
public sealed class AuthNameTests
{
    [Fact]
    public void Each_name_has_its_own_string_and_keeps_the_order_of_its_bytes()
    {
        var random = new Random(Seed: 1);
        byte[] alphabet = [0x61, 0x80, 0x9f, 0xa0, 0xb3, 0xbd, 0xbf, 0xc3, 0xed, 0xef, 0xf0, 0xff];
        for (var i = 0; i < 20_000; i++)
        {
            var (x, y) = (random.GetItems(alphabet, random.Next(6)), random.GetItems(alphabet, random.Next(6)));
            Assert.Equal(x, AuthName.Encode(AuthName.Decode(x)));
            Assert.Equal(
                Math.Sign(x.AsSpan().SequenceCompareTo(y)), Math.Sign(Utf8Order.Instance.Compare(AuthName.Decode(x), AuthName.Decode(y))));
        }
    }

    [Fact]
    public async Task Names_and_passwords_are_bytes_in_calls_in_the_log_and_in_the_stored_state()
    {
        await using var running = await RunningMember.StartAsync(
            new MemoryFileSystem(), new MemberOptions { Name = "default", DataDirectory = "/data", ServesV3 = true });
        foreach (var request in (string[][])
        [
            ["RoleAdd", "Büro"], ["RoleAdd", "Bäro"], ["RoleGrantPermission", "Büro", "\b\u0002\u0012\u0001k"], // READWRITE on k.
            ["UserAdd", "jö", "grün"], ["UserGrantRole", "jö", "Büro"], ["UserAdd", "jü", "grün"], ["UserGrantRole", "jü", "Bäro"],
            ["UserAdd", "root", "p"], ["UserGrantRole", "root", "root"], ["AuthEnable"],
        ])
        {
            await CallAsync(running.Member, $"Auth/{request[0]}", token: "", request[1..]);
        }

        var tokens = new List<string>();
        foreach (var login in (string[][])[["root", "p"], ["jö", "grün"], ["jü", "grün"]])
        {
            tokens.Add((await CallAsync(running.Member, "Auth/Authenticate", token: "", login))[0]);
        }

        await running.RestartAsync();
        Assert.Equal(["Bäro", "Büro"], await CallAsync(running.Member, "Auth/RoleList", tokens[0]));
        Assert.Equal(["Bäro"], await CallAsync(running.Member, "Auth/UserGet", tokens[2], "jü"));
        await CallAsync(running.Member, "KV/Put", tokens[1], "k");
        await AssertRefusedAsync("permission denied", CallAsync(running.Member, "KV/Put", tokens[2], "k"));
        await AssertRefusedAsync("authentication failed", CallAsync(running.Member, "Auth/Authenticate", token: "", "jö", "grän"));

        var stored = new List<string>();
        var snapshot = ((MvccStore)running.Member.V3.Store).Freeze();
        snapshot.Read(MvccBuckets.Users, (key, _) => stored.Add(Encoding.Latin1.GetString(key)));
        Assert.Equal(["jö", "jü", "root"], stored);
    }

    private static async Task AssertRefusedAsync(string reason, Task call) =>
        Assert.Contains(reason, (await Assert.ThrowsAsync<Grpc.Core.RpcException>(() => call)).Status.Detail, StringComparison.Ordinal);

    /// <summary>Sends the fields from number 1 on, and returns the values of field 2 of the response.</summary>
    private static async Task<List<string>> CallAsync(Member member, string method, string token, params string[] fields)
    {
        var request = V3AuthCodec.Message(writer =>
        {
            for (var i = 0; i < fields.Length; i++)
            {
                writer.Bytes(i + 1, Encoding.Latin1.GetBytes(fields[i]));
            }
        });
        byte[] response = [];
        var api = new V3Handlers(member, InProcessV3Api.Options, writeAudit: static _ => { }, static (_, _, _) => { });
        await api.Dispatcher.RunAsync(new V3Call(
            api.Methods.Find($"/etcdserverpb.{method}")!,
            new CallMetadata { ReadCredentials = () => Encoding.ASCII.GetBytes(token) },
            new InMemoryTransport([request], bytes => Task.FromResult(response = bytes)),
            CancellationToken.None));

        var values = new List<string>();
        for (var reader = new ProtoReader(response); reader.Next();)
        {
            values.Add(Encoding.Latin1.GetString(reader.Bytes()));
        }

        return values[1..]; // The first is the header.
    }
}
