using System.IO.Compression;
using System.Net.WebSockets;
using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Limits;

/// <summary>A call that cannot be executed gets a status with the reason, and leaves no log entry.</summary>
public sealed class MalformedCallTests : IAsyncLifetime
{
    private const string Put = "/etcdserverpb.KV/Put";
    private const string Malformed = "200 13 grpc: error unmarshalling request: ";

    private static readonly byte[] PutOfA = [0x0a, 1, (byte)'a'];

    private readonly TemporaryDirectory _directory = new();
    private V3Server _server = null!; // Started before each test.

    public async ValueTask InitializeAsync() =>
        _server = await V3Server.StartNetcdAsync(_directory.Child("data"), snapshotCount: 1000, "--cors", "http://good.example:80");

    public ValueTask DisposeAsync()
    {
        _server?.Dispose();
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Malformed_and_late_calls_are_rejected_before_they_are_proposed()
    {
        var before = await ReadAppliedAsync();
        foreach (var (path, message, reason) in ((string, string, string)[])
        [
            (Put, "0a01611001", "proto: wrong wireType = 0 for field value"),
            (Put, "0a01617b", "group 15 extends past the end at byte 4"),
            (Put, "0a0561", "field 1 of 5 bytes extends past the end at byte 3"),
            ("/etcdserverpb.KV/DeleteRange", "0a01611a00", "proto: wrong wireType = 2 for field prev_kv"),
            ("/etcdserverpb.KV/Txn", "12070a050a01613a00", "proto: wrong wireType = 2 for field serializable"),
            ("/etcdserverpb.KV/Compact", "1200", "proto: wrong wireType = 2 for field physical"),
            ("/etcdserverpb.Lease/LeaseRevoke", "0a0161", "proto: wrong wireType = 2 for field ID"),
            ("/etcdserverpb.Lease/LeaseKeepAlive", "0a0161", "proto: wrong wireType = 2 for field ID"),
            ("/etcdserverpb.Watch/Watch", "0801", "proto: wrong wireType = 0 for field create_request"),
            ("/etcdserverpb.Maintenance/Alarm", "08011d00000000", "proto: wrong wireType = 5 for field alarm"),
        ])
        {
            Assert.Equal(Malformed + reason, await _server.PostGrpcAsync(path, V3Server.Frame(Convert.FromHexString(message))));
        }

        var put = V3Server.Frame(PutOfA);
        Assert.Equal(Malformed + "unexpected EOF", await _server.PostGrpcAsync(Put, put[..^1]));
        Assert.Equal(Malformed + "the call has no request message", await _server.PostGrpcAsync(Put, []));
        Assert.Equal(Malformed + "the call has more than one request message", await _server.PostGrpcAsync(Put, [.. put, .. put]));
        Assert.Equal("200 4 context deadline exceeded", await _server.PostGrpcAsync(Put, put, ("grpc-timeout", "1n")));
        Assert.StartsWith(
            "504 ", await _server.PostAsync("/v3/kv/put", """{"key":"YQ=="}""", ("Grpc-Timeout", "0S")), StringComparison.Ordinal);
        Assert.Equal("415", await _server.PostGrpcAsync("/v3/kv/put", put, ("content-type", "application/json")));
        Assert.Equal("{ }", await _server.CallAsync(new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate }));
        Assert.Equal(before, await ReadAppliedAsync());
    }

    [Fact]
    public async Task Unknown_fields_are_skipped_also_at_a_replay()
    {
        Assert.Equal("200 0", await _server.PostGrpcAsync(Put, V3Server.Frame(Convert.FromHexString("0a01611201627b7c"))));
        Assert.Equal("200 0", await _server.PostGrpcAsync("/etcdserverpb.Lease/LeaseGrant", V3Server.Frame([8, 60, 16, 7, 0x7b, 0x7c])));
        var hash = await _server.PostAsync(new HashKVRequest());

        await _server.KillAsync();
        using var restarted = await _server.RestartAsync();

        Assert.Contains("\"revision\":\"2\"", hash, StringComparison.Ordinal);
        Assert.Equal(hash, await restarted.PostAsync(new HashKVRequest()));
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("deflate")]
    public async Task A_compressed_request_is_limited_by_its_decompressed_size(string encoding)
    {
        var small = Compress(valueBytes: 1_000_000);

        Assert.Equal("200 0", await SendAsync(small));
        Assert.Equal("200 13 grpc: failed to decompress the received message: unexpected EOF", await SendAsync(small[..^20]));
        Assert.Equal("200 8 grpc: received message after decompression larger than max 2097152", await SendAsync(Compress(20_000_000)));

        Task<string> SendAsync(byte[] message) =>
            _server.PostGrpcAsync(Put, V3Server.Frame(message, isCompressed: true), ("grpc-encoding", encoding));

        byte[] Compress(int valueBytes)
        {
            var output = new MemoryStream();
            using (Stream stream = encoding == "gzip"
                ? new GZipStream(output, CompressionLevel.Fastest)
                : new ZLibStream(output, CompressionLevel.Fastest))
            {
                new PutRequest { Key = ByteString.CopyFromUtf8("a"), Value = ByteString.CopyFrom(new byte[valueBytes]) }.WriteTo(stream);
            }

            return output.ToArray();
        }
    }

    [Fact]
    public async Task Transactions_nest_as_deep_as_in_etcd()
    {
        const string TooMany = "200 3 etcdserver: too many operations in txn request";
        foreach (var (depth, status) in ((int, string)[])[(127, "200 0"), (128, TooMany), (3000, TooMany)])
        {
            var txn = Field(2, Field(2, PutOfA));
            for (var i = 0; i < depth; i++)
            {
                txn = Field(2, Field(4, txn));
            }

            Assert.Equal(status, await _server.PostGrpcAsync("/etcdserverpb.KV/Txn", V3Server.Frame(txn)));
        }

        var json = string.Concat(Enumerable.Repeat("""{"success":[{"request_txn":""", 127)) + "{}"
            + string.Concat(Enumerable.Repeat("}]}", 127));
        Assert.Equal(127, (await _server.PostAsync("/v3/kv/txn", json)).Split("response_txn").Length - 1);

        static byte[] Field(int number, byte[] content) =>
            [(byte)((number << 3) | 2), .. new PutRequest { Key = ByteString.CopyFrom(content) }.ToByteArray()[1..]];
    }

    [Fact]
    public async Task A_transaction_that_reads_too_much_fails_its_response_and_says_that_it_was_applied()
    {
        for (var batch = 0; batch < 80; batch++)
        {
            var puts = Enumerable.Range(batch * 128, 128).Select(static i => new PutRequest { Key = ByteString.CopyFromUtf8($"k{i}") });
            await _server.CallAsync(new TxnRequest { Success = { puts.Select(static put => new RequestOp { RequestPut = put }) } });
        }

        var all = new RangeRequest { Key = ByteString.CopyFromUtf8("k"), RangeEnd = ByteString.CopyFromUtf8("l") };
        var txn = new TxnRequest { Success = { Enumerable.Repeat(new RequestOp { RequestRange = all }, 127) } };
        txn.Success.Add(new RequestOp { RequestPut = PutRequest.Parser.ParseFrom(PutOfA) });

        Assert.Equal(
            "ResourceExhausted etcdserver: the ranges of the txn request read too many keys; its writes were applied; read them separately",
            await _server.CallAsync(txn));
        Assert.Contains("\"count\":\"1\"", await _server.PostAsync("/v3/kv/range", """{"key":"YQ=="}"""), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Base64_may_be_unpadded_or_URL_safe()
    {
        await _server.PostAsync("/v3/kv/put", """{"key":"-_8","value":"YQ"}""");

        foreach (var key in (string[])["+/8=", "+/8", "-_8=", "-_8"])
        {
            var response = await _server.PostAsync("/v3/kv/range", $$"""{"key":"{{key}}"}""");
            Assert.Contains("\"value\":\"YQ==\"", response, StringComparison.Ordinal);
        }
    }

    /// <summary>Perl's client dies of a trailer.</summary>
    [Fact]
    public async Task The_error_of_a_JSON_call_has_no_trailer()
    {
        using var http = new HttpClient();
        using var body = new StringContent("""{"role":"absent"}""");
        using var response = await http.PostAsync(new Uri($"{_server.ClientUrl}/v3/auth/role/delete"), body);

        Assert.Contains("role name not found", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Empty(response.Headers.Trailer);
        Assert.Empty(response.TrailingHeaders);
    }

    [Fact]
    public async Task A_WebSocket_is_opened_only_for_allowed_origins()
    {
        foreach (var (origin, status) in ((string, int)[])
            [("http://other.example", 403), ("null", 403), ("http://good.example:80", 101), (_server.ClientUrl, 101)])
        {
            using var socket = new ClientWebSocket { Options = { CollectHttpResponseDetails = true } };
            socket.Options.SetRequestHeader("Origin", origin);
            await Record.ExceptionAsync(
                () => socket.ConnectAsync(new Uri($"ws{_server.ClientUrl[4..]}/v3/kv/put"), CancellationToken.None));

            Assert.Equal((origin, status), (origin, (int)socket.HttpStatusCode));
        }
    }

    private async Task<string> ReadAppliedAsync() => (await _server.ReadMetricsAsync()).Split('\n')
        .Single(static line => line.StartsWith("etcd_server_proposals_applied_total ", StringComparison.Ordinal));
}
