using System.Text.RegularExpressions;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Netcd.Api.V3.Messages;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Limits;

/// <summary>A real member under <c>DOTNET_GCHeapHardLimit</c>, in the form that the manual gives.</summary>
[Trait("Takes", "Long")]
public sealed partial class HeapLimitTests : IDisposable
{
    private const string Limit128MiB = "8000000";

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
    public async Task A_full_member_rejects_puts_restarts_and_makes_room()
    {
        using (var server = await StartAsync(Limit128MiB))
        {
            var rejected = await Assert.ThrowsAsync<RpcException>(() => PutAsync(megabytes: 128));

            Assert.Equal("etcdserver: mvcc: database space exceeded", rejected.Status.Detail);
            Assert.Contains("lowered the default of --quota-backend-bytes to 32 MiB", server.Log, StringComparison.Ordinal);
            Assert.Equal(503, (await server.GetAsync("/health")).Status);
            await server.KillAsync();
        }

        using var restarted = await StartAsync(Limit128MiB);
        var deleted = await _keys.DeleteRangeAsync(new DeleteRangeRequest { Key = All, RangeEnd = All });
        await _keys.CompactAsync(new CompactionRequest { Revision = deleted.Header.Revision });
        var maintenance = new Maintenance.MaintenanceClient(_channel);
        var status = await maintenance.StatusAsync(new StatusRequest());
        await maintenance.AlarmAsync(new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Deactivate,
            MemberID = status.Header.MemberId,
            Alarm = AlarmType.Nospace,
        });

        Assert.Equal((20_480, 20_480), (status.DbSize, status.DbSizeInUse));
        await PutAsync(megabytes: 30);
    }

    [Fact]
    public async Task A_member_with_too_much_data_names_a_limit_that_is_enough()
    {
        using (var server = await ServerProcess.StartAsync(Program, _options))
        {
            await PutAsync(megabytes: 60);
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

    private async Task PutAsync(int megabytes)
    {
        var value = ByteString.CopyFrom(new byte[10_000]);
        for (var i = 0; i < megabytes; i++)
        {
            var puts = Enumerable.Range(i * 100, 100).Select(n => new PutRequest { Key = ByteString.CopyFromUtf8($"{n}"), Value = value });
            await _keys.TxnAsync(new TxnRequest { Success = { puts.Select(static put => new RequestOp { RequestPut = put }) } });
        }
    }
}
