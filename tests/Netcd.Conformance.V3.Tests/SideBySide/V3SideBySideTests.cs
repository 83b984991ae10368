using System.Text;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Netcd.Api.V3.Messages;

namespace Netcd.Conformance.V3.Tests.SideBySide;

/// <summary>Sends the same requests to a real etcd and to netcd, over gRPC and as JSON.</summary>
public sealed partial class V3SideBySideTests : EtcdComparisonTestBase
{
    private const int RequestsPerRun = 600;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Both_return_the_same_responses(int seed)
    {
        var requests = new RandomGrpcRequests(seed);
        for (var i = 0; i < RequestsPerRun; i++)
        {
            var request = requests.Next();
            var asJson = requests.IsNextAsJson;
            await CompareAsync(
                $"Seed {seed}, request {i}, {(asJson ? "JSON" : "gRPC")}: {request.Descriptor.Name} {request}",
                server => asJson ? server.PostAsync(request) : server.CallAsync(request));
            if (i % 50 == 0)
            {
                await CompareAsync($"Seed {seed}, hash after request {i}", server => server.CallAsync(new HashKVRequest()));
            }
        }
    }

    [Fact]
    public async Task Both_return_large_responses_in_full()
    {
        int[] lengths = [.. Enumerable.Repeat(3000, 150), 300_000, 1]; // Several chunks of small keys, and a key larger than a chunk.
        for (var i = 0; i < lengths.Length; i++)
        {
            var put = new PutRequest
            {
                Key = ByteString.CopyFromUtf8($"k{i:000}"),
                Value = ByteString.CopyFrom(new byte[lengths[i]]),
            };
            await CompareAsync($"put {i}", server => server.CallAsync(put));
        }

        var all = new RangeRequest { Key = ByteString.CopyFromUtf8("k"), RangeEnd = ByteString.CopyFromUtf8("l") };
        foreach (var range in new[]
        {
            all,
            new(all) { Limit = lengths.Length - 1 },
            new(all) { SortOrder = RangeRequest.Types.SortOrder.Descend, Serializable = true },
            new(all) { KeysOnly = true },
        })
        {
            var txn = new TxnRequest { Success = { new RequestOp { RequestRange = range }, new RequestOp { RequestRange = all } } };
            foreach (var request in (IMessage[])[range, new TxnRequest { Success = { new RequestOp { RequestTxn = txn } } }])
            {
                await CompareAsync($"{request}", server => server.CallAsync(request));
                await CompareAsync($"{request} as JSON", server => server.PostAsync(request));
            }
        }

        var last = new PutRequest { Key = ByteString.CopyFromUtf8("k150"), PrevKv = true };
        await CompareAsync("put with a long value before", server => server.CallAsync(last));
    }

    [Fact]
    public async Task Both_reject_a_transaction_with_too_many_operations()
    {
        foreach (var (outer, inner) in ((int, int)[])[(128, 0), (129, 0), (1, 127), (1, 128)])
        {
            var txn = new TxnRequest();
            txn.Success.AddRange(Enumerable.Range(0, outer).Select(Read));
            if (inner > 0)
            {
                txn.Success[0] = new RequestOp { RequestTxn = new TxnRequest() };
                txn.Success[0].RequestTxn.Success.AddRange(Enumerable.Range(0, inner).Select(Read));
            }

            await CompareAsync($"{outer} with {inner}", server => server.CallAsync(txn));
        }

        static RequestOp Read(int number) =>
            new() { RequestRange = new RangeRequest { Key = ByteString.CopyFromUtf8($"k{number}") } };
    }

    /// <summary>A single test, because servers are slow to start.</summary>
    [Fact]
    public async Task Both_respond_identically_to_every_method_and_option()
    {
        var coverage = new RequestCoverage();
        foreach (var asJson in (bool[])[false, true])
        {
            var expected = await new MethodScript(Etcd, coverage).RunAsync(asJson);
            var actual = await new MethodScript(Netcd, coverage).RunAsync(asJson);
            Assert.Equal(expected.Count, actual.Count);
            var differences = string.Join(
                '\n', expected.Zip(actual).Where(static pair => AsNetcd(pair.First) != AsNetcd(pair.Second))
                .Select(static pair => $"etcd  {pair.First}\nnetcd {pair.Second}"));
            Assert.True(differences.Length == 0, differences);
        }

        static string AsNetcd(string response) => WithoutMemberIds(response).Replace("3.4.23", "3.5.33", StringComparison.Ordinal);
        var unary = ServerMethods.All.Except(Conformance.V3.Tests.Users.AuthScript.Methods) // Those are compared with etcd 3.5.
            .Where(static method => !method.IsClientStreaming && !method.IsServerStreaming)
            .Where(static method => method.Name != "Downgrade"); // etcd 3.4 lacks it.
        Assert.Equal(
            [
                "etcdserverpb.HashRequest", "grpc.health.v1.HealthCheckRequest", "grpc.health.v1.HealthCheckRequest.service",
            ],
            // The remaining ones are tested separately.
            coverage.Missing(unary.Select(static method => method.InputType)).Order(StringComparer.Ordinal));
        await CompareJsonParsingAsync();
        await CompareAsync("an unknown method", static server => server.CallAsync("etcdserverpb.KV", "Nope"));
        await CompareAsync("an unknown service", static server => server.CallAsync("etcdserverpb.Nope", "Range"));
        foreach (var tooLong in (IMessage[])
        [
            new PutRequest { Key = ByteString.CopyFrom(new byte[2_500_000]) },
            new TxnRequest
            {
                Success = { new RequestOp { RequestPut = new PutRequest { Key = ByteString.CopyFrom(new byte[2_500_000]) } } },
            },
            new DeleteRangeRequest { Key = ByteString.CopyFrom(new byte[2_500_000]) },
        ])
        {
            await CompareAsync("a message that is too long", server => server.CallAsync(tooLong));
        }

        await CompareAsync("health", static server => server.CallAsync(new HealthCheckRequest()));
        await CompareAsync(
            "health of a service", static server => server.CallAsync(new HealthCheckRequest { Service = "etcdserverpb.KV" }));
    }

    private async Task CompareJsonParsingAsync()
    {
        foreach (var (path, body) in JsonBodies.All)
        {
            await CompareAsync($"{path} {Encoding.Latin1.GetString(body)}", server => server.PostAsync(path, body));
        }

        // Headers that a gRPC client sets through its own API.
        await CompareAsync("no time", static server => server.PostAsync("/v3/kv/range", """{"key":"YQ=="}""", ("Grpc-Timeout", "1n")));
        await CompareAsync(
            "a time that is none", static server => server.PostAsync("/v3/kv/range", """{"key":"YQ=="}""", ("Grpc-Timeout", "soon")));
        await CompareAsync("no time for all of a stream", async server =>
        {
            var response = await server.PostAsync("/v3/watch", """{"create_request":{"key":"YQ=="}}""", ("Grpc-Timeout", "300m"));

            // etcd's gateway and its server race for the deadline. The server rarely wins, and then sends no status code.
            return server != Etcd ? response : response.Replace(
                """{"grpc_code":2,"http_code":500,"message":"context deadline exceeded","http_status":"Internal Server Error"}""",
                """{"grpc_code":4,"http_code":504,"message":"context deadline exceeded","http_status":"Gateway Timeout"}""",
                StringComparison.Ordinal);
        });
        await CompareAsync("a message that is too long", static server => server.PostAsync(
            "/v3/kv/put", $$"""{"key":"YQ==","value":"{{new string('A', 3_000_000)}}"}"""));
        await CompareAsync(
            "a leader", static server => server.PostAsync("/v3/kv/range", """{"key":"YQ=="}""", ("Grpc-Metadata-hasleader", "true")));
    }

    [Fact]
    public async Task Both_serve_WebSocket_calls_identically()
    {
        foreach (var (path, messages, responseCount) in ((string, string[], int)[])[
            ("/v3/watch",
                ["""{"create_request":{"key":"YQ=="}}""", """{"progress_request":{}}""", """{"cancel_request":{"watch_id":"0"}}"""], 3),
            ("/v3/lease/keepalive", ["""{"ID":"5"}""", """{"ID":"6"}"""], 2),
            ("/v3/kv/put", ["""{"key":"YQ==","value":"YQ=="}"""], 2), // The second response is the close.
            ("/v3/kv/range", ["""{"key":"%%"}"""], 2),
            ("/v3/kv/range", ["{}"], 2),
            ("/v3/watch", ["nonsense"], 2),
            ("/v3/nothing", ["{}"], 2),
        ])
        {
            await CompareAsync($"{path} {messages[0]}", server => server.ExchangeWebSocketAsync(path, messages, responseCount));
        }
    }

    /// <summary>Masks member IDs, which differ between the servers.</summary>
    private static string WithoutMemberIds(string line) => MemberIds().Replace(line, "*");

    [GeneratedRegex("[0-9]{15,}")]
    private static partial Regex MemberIds();

    [Fact]
    public async Task Both_reject_Authenticate_while_auth_is_disabled()
    {
        await CompareAsync("gRPC", static server => server.CallAsync("etcdserverpb.Auth", "Authenticate"));
        await CompareAsync("its header", static server => server.ReadErrorAsync("/etcdserverpb.Auth/Authenticate"));
        await CompareAsync("JSON", static server => server.PostAsync("/v3/auth/authenticate", """{"name":"root","password":"p"}"""));
    }

    [Fact]
    public async Task Both_are_unhealthy_while_an_alarm_is_active()
    {
        await CompareHealthAsync();
        foreach (var alarm in (AlarmRequest[])
        [
            new() { Alarm = AlarmType.Nospace, MemberID = 1 }, new() { Alarm = AlarmType.Nospace, MemberID = 2 },
            new() { Alarm = AlarmType.Corrupt, MemberID = 1 },
        ])
        {
            alarm.Action = AlarmRequest.Types.AlarmAction.Activate;
            await CompareAsync($"{alarm}", server => server.CallAsync(alarm));
            await CompareHealthAsync();
        }

        Assert.Equal("503 text/plain; charset=utf-8 {\"health\":\"false\"}\n", await Netcd.GetAsync("/health"));
        await Etcd.DisarmAlarmsAsync();
        await Netcd.DisarmAlarmsAsync();
        await CompareHealthAsync();

        async Task CompareHealthAsync()
        {
            foreach (var query in
                (string[])["", "?exclude=NOSPACE", "?exclude=CORRUPT", "?exclude=nospace", "?exclude=CORRUPT&exclude=NOSPACE"])
            {
                await CompareAsync($"health{query}", server => server.GetAsync($"/health{query}"));
            }
        }
    }

    [Fact]
    public async Task Acknowledged_writes_survive_a_restart()
    {
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("k"), Value = ByteString.CopyFromUtf8("v") };
        var range = new RangeRequest { Key = put.Key };
        await Netcd.CallAsync(put);
        await Netcd.CallAsync(put);
        var before = await Netcd.CallAsync(range);
        Assert.Equal(143, await Netcd.StopAsync());
        Netcd.Dispose();

        Netcd = await V3Server.StartNetcdAsync(Folder.Child("netcd"), snapshotCount: 100);

        Assert.Contains("\"version\": \"2\"", before, StringComparison.Ordinal);
        Assert.Equal(before, await Netcd.CallAsync(range));
    }

    private async Task CompareAsync(string description, Func<V3Server, Task<string>> sendAsync)
    {
        var expected = await sendAsync(Etcd);
        var actual = await sendAsync(Netcd);
        Assert.True(expected == actual, $"{description}\netcd  {expected}\nnetcd {actual}");
    }
}
