using System.Text;
using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit.Fuzzing;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.Conformance.V3.Tests.Limits;

/// <summary>Requests that decode to many times their size, eight at once, at a member with 100 MiB of heap.</summary>
public sealed class AmplificationTests
{
    private const string Txn = "/etcdserverpb.KV/Txn";
    private const string TooLittleMemory = "too little memory";

    [Fact]
    public async Task Each_is_rejected_with_a_reason_and_the_member_keeps_running()
    {
        using var directory = new TemporaryDirectory();
        var options = new ServerOptions
        {
            DataDir = directory.Child("data"),
            ElectionMs = 1000,
            HeartbeatMs = 100,
            Environment = new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = "6400000" },
        };
        var process = await ServerProcess.StartAsync(ServerProgram.Netcd(typeof(AmplificationTests).Assembly), options);
        using var server = new V3Server(process);

        await RejectAsync(TooLittleMemory, () => server.PostGrpcAsync(Txn, Repeat([0x0a, 0], 750_000)));
        await RejectAsync(TooLittleMemory, () => server.PostGrpcAsync(Txn, Repeat([0x12, 2, 0x0a, 0], 370_000)));
        await RejectAsync(TooLittleMemory, () => server.PostGrpcAsync("/etcdserverpb.Cluster/MemberAdd", Repeat([0x0a, 1, 0x61], 500_000)));
        await RejectAsync(TooLittleMemory, () => server.PostAsync("/v3/kv/txn", $"{{\"compare\":[{Repeat("{},", 300_000)}{{}}]}}"));
        await RejectAsync(TooLittleMemory, () => server.PostAsync("/v3/lease/keepalive", Repeat("{}", 400_000)));
        await RejectAsync("more than 100000 values", async () =>
            (await process.SendAsync(RawRequest.Create("PUT", "/v2/auth/roles/r", [], $"[{Repeat("1,", 120_000)}1]"))).Body);

        // These fit one at a time. Each must give its memory back, whether it is executed or rejected.
        var fitting = Repeat(ProtoMutation.Bytes(1, []), 100_000);
        await RejectAsync("too ", () => server.PostGrpcAsync(Txn, fitting));
        for (var i = 0; i < 3; i++)
        {
            Assert.Contains("too many operations", await server.PostGrpcAsync(Txn, fitting), StringComparison.Ordinal);
        }

        Assert.Equal(200, (await process.GetAsync("/health")).Status);
        Assert.DoesNotContain("no memory left", process.Log, StringComparison.Ordinal);
    }

    private static async Task RejectAsync(string reason, Func<Task<string>> sendAsync) => Assert.All(
        await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => sendAsync())),
        response => Assert.Contains(reason, response, StringComparison.Ordinal));

    private static byte[] Repeat(byte[] field, int count) =>
        V3Server.Frame([.. Enumerable.Repeat(field, count).SelectMany(bytes => bytes)]);

    private static string Repeat(string text, int count) => new StringBuilder().Insert(0, text, count).ToString();
}
