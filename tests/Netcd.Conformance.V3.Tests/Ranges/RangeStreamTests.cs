using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Netcd.Api.V3.Messages;
using Netcd.Conformance.V3.Tests.Users;
using Netcd.TestKit.Processes;
using static Netcd.Conformance.V3.Tests.Users.AuthRequests;
using SortOrder = Netcd.Api.V3.Messages.RangeRequest.Types.SortOrder;
using SortTarget = Netcd.Api.V3.Messages.RangeRequest.Types.SortTarget;

namespace Netcd.Conformance.V3.Tests.Ranges;

/// <summary>Tests <c>KV.RangeStream</c>. No etcd at hand has it, so <c>Range</c> is the reference.</summary>
public sealed class RangeStreamTests : IAsyncLifetime
{
    private const int PartBytesMax = 100_000;
    private const int LargeKeys = 200; // Of 40 kB: far more than the windows and buffers between the server and a client.

    private readonly TemporaryDirectory _directory = new();
    private V3Caller _server = null!;
    private GrpcChannel _channel = null!;

    public async ValueTask InitializeAsync()
    {
        string[] flags = ["--max-request-bytes", $"{PartBytesMax}", "--bcrypt-cost", "4", "--audit-log", _directory.Child("audit")];
        _server = new(await ServerProcess.StartAsync(V3Caller.Netcd, new() { DataDir = _directory.Child("data"), Extra = flags }));
        _channel = GrpcChannel.ForAddress(_server.ClientUrl, new GrpcChannelOptions { MaxReceiveMessageSize = null });
    }

    public ValueTask DisposeAsync()
    {
        _channel.Dispose();
        _server.Dispose();
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task The_parts_merge_into_the_response_of_a_range_and_bad_requests_are_rejected()
    {
        await FillAsync("big/", count: 11, valueBytes: 40_000);
        var earlier = await FillAsync("small/", count: 2500, valueBytes: 10);
        await _server.RequireAllAsync(user: null, Delete("big/0003"), Delete("small/1", "small/2"), Put("small/2001"));
        foreach (var request in
            from keys in (RangeRequest[])[Get("\0", "\0"), Get("big/", "big0"), Get("small/", "small0"), Get("big/0001"), Get("x", "y")]
            from limit in (long[])[0, -1, 1, 2, 10, 1000, 1001, long.MaxValue]
            from options in (RangeRequest[])
            [
                new(), new() { Revision = earlier }, new() { CountOnly = true },
                new() { KeysOnly = true, Serializable = true, SortOrder = SortOrder.Ascend },
            ]
            select new RangeRequest(options) { Key = keys.Key, RangeEnd = keys.RangeEnd, Limit = limit })
        {
            using var call = Open(request);
            var parts = await ReadAsync(call);
            Assert.True(Merge(parts).Equals(await new KV.KVClient(_channel).RangeAsync(request)), $"{request}");
            Assert.All(parts[..^1], static part => Assert.True(part is { Header: null, More: false, Count: 0, Kvs.Count: > 0 }));
            Assert.All(parts, static part => Assert.InRange(new RangeResponse { Kvs = { part.Kvs } }.CalculateSize(), 0, PartBytesMax));
        }

        const string Sorts = "RangeStream does not support custom sort orders", Filters = "RangeStream does not support revision filters";
        foreach (var (request, code, text) in ((RangeRequest, StatusCode, string)[])
        [
            (new(), StatusCode.InvalidArgument, "etcdserver: key is not provided"),
            (new(Get("a")) { SortTarget = (SortTarget)9 }, StatusCode.InvalidArgument, "etcdserver: invalid sort option"),
            (new(Get("a")) { SortOrder = SortOrder.Descend, MinModRevision = 1 }, StatusCode.Unimplemented, Sorts),
            (new(Get("a")) { SortTarget = SortTarget.Version }, StatusCode.Unimplemented, Sorts),
            (new(Get("a")) { MinModRevision = 1 }, StatusCode.Unimplemented, Filters),
            (new(Get("a")) { MaxCreateRevision = 1 }, StatusCode.Unimplemented, Filters),
            (new(Get("a")) { Revision = 1_000_000 }, StatusCode.OutOfRange, "etcdserver: mvcc: required revision is a future revision"),
        ])
        {
            using var call = Open(request);
            Assert.Equal((code, text), await ReadErrorAsync(call));
        }
    }

    [Fact]
    public async Task A_slow_client_sees_one_revision_until_that_is_compacted_or_its_permission_is_revoked()
    {
        await FillAsync("big/", LargeKeys, valueBytes: 40_000);
        await _server.RequireAllAsync(
            user: null, [.. UserWith("reader", Read, "big/", "big0"), .. EnableAuth(), LogIn(Root), LogIn("reader")]);
        var all = Get("big/", "big0");
        var expected = await new KV.KVClient(_channel).RangeAsync(all, TokenOf(Root));

        using var outlivesWrites = await OpenAndPauseAsync();
        var first = outlivesWrites.ResponseStream.Current.RangeResponse;
        await _server.RequireAllAsync(Root, Delete("big/0199"), Put("big/0198"), Put("big/0198a"));
        Assert.True(expected.Equals(Merge([first, .. await ReadAsync(outlivesWrites)])));

        // Without backpressure, the server would have read all keys before these changes.
        using var compacted = await OpenAndPauseAsync();
        var put = (PutResponse)await _server.RequireAsync(Root, Put("other"));
        await _server.RequireAsync(Root, new CompactionRequest { Revision = put.Header.Revision });
        Assert.Equal((StatusCode.OutOfRange, "etcdserver: mvcc: required revision has been compacted"), await ReadErrorAsync(compacted));

        using var revoked = await OpenAndPauseAsync();
        await _server.RequireAsync(Root, Revoke("reader", "big/", "big0"));
        Assert.Equal((StatusCode.PermissionDenied, "etcdserver: permission denied"), await ReadErrorAsync(revoked));

        var metrics = await _server.ReadMetricsAsync();
        foreach (var code in (string[])["OK", "OutOfRange", "PermissionDenied"])
        {
            Assert.Contains(
                $$"""grpc_code="{{code}}",grpc_method="RangeStream",grpc_service="etcdserverpb.KV",grpc_type="server_stream"} 1""",
                metrics,
                StringComparison.Ordinal);
        }

        const string Audited = """user":"reader","method":"POST","path":"/etcdserverpb.KV/RangeStream","keys":["big/"]""";
        await Poll.UntilAsync(
            "an audit line for each stream",
            () => File.ReadLines(_directory.Child("audit")).Count(static line => line.Contains(Audited, StringComparison.Ordinal)) == 3);

        async Task<AsyncServerStreamingCall<RangeStreamResponse>> OpenAndPauseAsync()
        {
            var call = Open(all, TokenOf("reader"));
            Assert.True(await call.ResponseStream.MoveNext());
            return call;
        }

        Metadata TokenOf(string user) => new() { { "token", _server.Tokens[user] } };
    }

    private static RangeResponse Merge(List<RangeResponse> parts)
    {
        var merged = new RangeResponse();
        parts.ForEach(merged.MergeFrom);
        return merged;
    }

    private static async Task<List<RangeResponse>> ReadAsync(AsyncServerStreamingCall<RangeStreamResponse> call) =>
        await call.ResponseStream.ReadAllAsync().Select(static response => response.RangeResponse).ToListAsync();

    private static async Task<(StatusCode Code, string Text)> ReadErrorAsync(AsyncServerStreamingCall<RangeStreamResponse> call)
    {
        var status = (await Assert.ThrowsAsync<RpcException>(() => ReadAsync(call))).Status;
        return (status.StatusCode, status.Detail);
    }

    private AsyncServerStreamingCall<RangeStreamResponse> Open(RangeRequest request, Metadata? headers = null) =>
        new KV.KVClient(_channel).RangeStream(request, headers, DateTime.UtcNow + Poll.Deadline);

    /// <returns>The revision of the last write.</returns>
    private async Task<long> FillAsync(string prefix, int count, int valueBytes)
    {
        var (value, revision) = (ByteString.CopyFrom(new byte[valueBytes]), 0L);
        foreach (var numbers in Enumerable.Range(start: 0, count).Chunk(Math.Min(100, PartBytesMax / valueBytes)))
        {
            var puts = numbers.Select(number => new RequestOp { RequestPut = new() { Key = Text($"{prefix}{number:D4}"), Value = value } });
            revision = ((TxnResponse)await _server.RequireAsync(user: null, new TxnRequest { Success = { puts } })).Header.Revision;
        }

        return revision;
    }
}
