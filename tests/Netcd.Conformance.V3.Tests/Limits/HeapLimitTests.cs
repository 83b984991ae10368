using System.Text.RegularExpressions;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Netcd.Api.V3.Messages;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Limits;

/// <summary>A real member under <c>DOTNET_GCHeapHardLimit</c>, in the form that the manual gives.</summary>
public sealed partial class HeapLimitTests : IDisposable
{
    private const string Limit64MiB = "4000000";

    private static readonly ServerProgram Program = ServerProgram.Netcd(typeof(HeapLimitTests).Assembly);
    private static readonly ByteString All = ByteString.CopyFrom(0);

    private readonly TemporaryDirectory _directory = new();
    private readonly ServerOptions _options;
    private readonly GrpcChannel _channel;
    private readonly KV.KVClient _keys;

    public HeapLimitTests()
    {
        _options = new ServerOptions { DataDir = _directory.Child("data"), ElectionMs = 1000, HeartbeatMs = 100 };
        _channel = GrpcChannel.ForAddress(_options.ClientUrl);
        _keys = new KV.KVClient(_channel);
    }

    public void Dispose()
    {
        _channel.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task Values_need_no_memory_and_a_member_full_of_keys_rejects_puts_restarts_and_makes_room()
    {
        using (var server = await StartAsync(Limit64MiB))
        {
            await PutAsync(transactions: 100, keyBytes: 1, valueBytes: 10_000);
            var rejected = await Assert.ThrowsAsync<RpcException>(() => PutAsync(transactions: 200, keyBytes: 2000, valueBytes: 1));

            Assert.Equal("etcdserver: mvcc: database space exceeded", rejected.Status.Detail);
            await Poll.UntilLoggedAsync("NOSPACE alarm: v3 data needs", () => server.Log);
            Assert.Equal(503, (await server.GetAsync("/health")).Status);
            await server.KillAsync();
        }

        using var restarted = await StartAsync(Limit64MiB);
        var first = await _keys.RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("0") });
        var deleted = await _keys.DeleteRangeAsync(new DeleteRangeRequest { Key = All, RangeEnd = All });
        await _keys.CompactAsync(new CompactionRequest { Revision = deleted.Header.Revision });
        var maintenance = new Maintenance.MaintenanceClient(_channel);
        await maintenance.DefragmentAsync(new DefragmentRequest());
        var status = await maintenance.StatusAsync(new StatusRequest());
        await maintenance.AlarmAsync(new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Deactivate,
            MemberID = status.Header.MemberId,
            Alarm = AlarmType.Nospace,
        });

        Assert.Equal(10_000, first.Kvs[0].Value.Length);
        Assert.InRange(status.DbSizeInUse, 1, 30_000_000); // The tombstones stay until the next compaction.
        await PutAsync(transactions: 1, keyBytes: 1, valueBytes: 1);
    }

    [Fact]
    public async Task A_member_with_too_much_data_names_a_limit_that_is_enough()
    {
        using (var server = await ServerProcess.StartAsync(Program, _options))
        {
            await PutAsync(transactions: 60, keyBytes: 10_000, valueBytes: 1);
            await server.KillAsync();
        }

        using var failing = ServerProcess.Launch(Program, WithLimit("3000000"));
        Assert.Equal(1, await failing.WaitForExitAsync());
        var advice = Advice().Match(failing.Log);
        Assert.True(advice.Success, failing.Log);

        using var restarted = await StartAsync(advice.Groups[1].Value);
        Assert.Equal(60 * 100, (await _keys.RangeAsync(new RangeRequest { Key = All, RangeEnd = All, CountOnly = true })).Count);
    }

    [GeneratedRegex("not enough memory for .* DOTNET_GCHeapHardLimit=([0-9A-F]+)")]
    private static partial Regex Advice();

    private ServerOptions WithLimit(string limit) =>
        _options with { Environment = new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = limit } };

    private Task<ServerProcess> StartAsync(string limit) => ServerProcess.StartAsync(Program, WithLimit(limit));

    private async Task PutAsync(int transactions, int keyBytes, int valueBytes)
    {
        var value = ByteString.CopyFrom(new byte[valueBytes]);
        for (var i = 0; i < transactions; i++)
        {
            var puts = Enumerable.Range(i * 100, 100)
                .Select(n => new PutRequest { Key = ByteString.CopyFromUtf8($"{n}".PadRight(keyBytes)), Value = value });
            await _keys.TxnAsync(new TxnRequest { Success = { puts.Select(static put => new RequestOp { RequestPut = put }) } });
        }
    }
}
