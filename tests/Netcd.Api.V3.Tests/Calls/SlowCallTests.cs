using System.Diagnostics;
using System.Net;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Logging;
using Netcd.Server.Tests.Cluster;
using Netcd.Simulation.Clients.V3;
using Netcd.TestKit.Files;
using Netcd.TestKit.Logging;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Tests.Calls;

/// <summary>Makes one part of a cluster slow, on virtual time, and reads what the log and the spans say of a call.</summary>
public sealed class SlowCallTests : IDisposable
{
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(400);
    private static readonly PutRequest Put = new() { Key = Text("k"), Value = Text("secret") };

    private readonly RecordingLog _log = new();

    private string TooLong => Assert.Single(_log.Lines, static line => line.StartsWith("Warning 6660 ", StringComparison.Ordinal));

    private string Stats => Assert.Single(_log.Lines, static line => line.StartsWith("Warning 6661 ", StringComparison.Ordinal));

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task A_write_that_waits_for_the_disk_gets_both_lines_of_etcd_and_a_fast_one_none()
    {
        await using var cluster = await StartAsync("a");
        await CallAsync(cluster["a"], Put);
        Task put;
        using (var stall = new SyncStall(cluster.DiskOf("a"), ".wal"))
        {
            put = CallAsync(cluster["a"], Put);
            await stall.Begun;
            await cluster["a"].ReadStatusAsync();
            cluster.Clock.Jump(Delay);
        }

        await put;

        const string Details = "common name = \"app\", queue time = 0s, quorum time = 0s, disk time = 400ms, apply time = 0s, "
            + "response time = 0s";
        Assert.Equal(
            """Warning 6660 request "header:<ID:N > put:<key:\"k\" value_size:6 >" with result "size:N" took too long (400ms) to execute"""
                + $", remote = 127.0.0.1:4711, method = /etcdserverpb.KV/Put, request size = 11, response size = N, {Details}",
            Mask(TooLong));
        Assert.EndsWith(
            "Z, time spent = 400ms, remote = 127.0.0.1:4711, response type = /etcdserverpb.KV/Put, request count = 1, request size = 11, "
                + $"response count = 0, response size = N, request content = key:\"k\" value_size:6 , response = size:N, {Details}",
            Mask(Stats),
            StringComparison.Ordinal);

        static string Mask(string line) => Regex.Replace(line, @"(?<=ID:|(?<!_)size:|response size = )\d+", "N");
    }

    [Theory]
    [InlineData(MessageType.Append, "Warning 6660 request \"header:")]
    [InlineData(MessageType.ReadIndexResponse, """Warning 6660 read-only range request "key:\"k\" " with result "range_response_count:1 """)]
    public async Task A_call_that_waits_for_other_members_blames_the_quorum(MessageType lost, string start)
    {
        await using var cluster = await StartAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Members.First(member => member != leader);
        await CallAsync(follower, Put);
        cluster.Network.ShouldDrop = message => message.Type == lost;

        var call = CallAsync(follower, lost == MessageType.Append ? Put : new RangeRequest { Key = Put.Key });
        await cluster.SettleAsync();
        await cluster.TickAsync(count: 4);
        cluster.Network.ShouldDrop = static _ => false;
        await cluster.TickUntilDoneAsync(call);

        Assert.StartsWith(start, TooLong, StringComparison.Ordinal);
        Assert.Matches("quorum time = [4-9]00ms, disk time = 0s", TooLong);
    }

    [Fact]
    public async Task A_write_that_waits_for_an_election_blames_the_quorum_even_if_its_client_gives_up()
    {
        await using var cluster = await StartAsync("a", "b", "c");
        var member = await cluster.LeaderAsync();
        await CallAsync(member, Put);
        cluster.Network.Isolate(member.Id);
        await cluster.TickUntilAsync(() => member.Progress.Leader == MemberId.None, "the leader to step down");
        using var patience = new CancellationTokenSource();

        var put = CallAsync(member, Put, cancellationToken: patience.Token);
        await cluster.SettleAsync();
        await cluster.TickAsync(count: 4);
        await patience.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => put);
        Assert.Matches("with result \"error:context canceled\" .* queue time = 0s, quorum time = 400ms, disk time = 0s", TooLong);
    }

    [Fact]
    public async Task A_key_is_readable_and_bounded_and_cannot_forge_a_line_or_a_field()
    {
        await using var cluster = await StartAsync("a");
        var txn = new TxnRequest { Compare = { new Compare { Key = ByteString.CopyFrom([.. "键\n\" {0}\u202e"u8, 0xff]) } } };
        txn.Compare.Add(new Compare { Key = Text("b"), Target = Compare.Types.CompareTarget.Value, Value = Text("secret") });
        txn.Success.Add(Enumerable.Range(0, 100).Select(static i => new RequestOp
        {
            RequestPut = new PutRequest { Key = Text($"{i}{new string('x', 1000)}"), Value = Text("secret") },
        }));
        txn.Failure.Add(new RequestOp { RequestRange = new RangeRequest { Key = Text("a"), RangeEnd = Text("b") } });

        await CallAsync(cluster["a"], txn, onResponse: () => cluster.Clock.Jump(Delay));

        Assert.Contains(
            """compare:<key:"键\n\" {0}\u202e\xff" version:0 target:VALUE key:"b" value_size:6 > success:<request_put:<key:"0xxx""",
            Stats,
            StringComparison.Ordinal);
        Assert.Contains(
            """xx"... value_size:6 > ... 94 more > failure:<request_range:<key:"a" range_end:"b" > >""", Stats, StringComparison.Ordinal);
        Assert.EndsWith("apply time = 0s, response time = 400ms", TooLong, StringComparison.Ordinal);
        Assert.InRange(TooLong.Length, 0, 3000);
        Assert.DoesNotContain("secret", _log.All, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Another_call_gets_only_its_statistics_without_content_and_a_stream_nothing()
    {
        await using var cluster = await StartAsync("a");

        await CallAsync(cluster["a"], new LeaseKeepAliveRequest { ID = 1 }, onResponse: () => cluster.Clock.Jump(Delay));
        await CallAsync(cluster["a"], new AuthUserAddRequest { Name = "u", Password = "secret" }, () => cluster.Clock.Jump(Delay));

        Assert.Matches("response type = /etcdserverpb.Auth/UserAdd, request count = -1, .* request content = , ", Stats);
        Assert.DoesNotMatch("secret|took too long", _log.All);
    }

    [Fact]
    public async Task A_call_continues_the_trace_of_its_caller_and_its_line_names_that()
    {
        var caller = new ActivityContext(ActivityTraceId.CreateRandom(), ActivitySpanId.CreateRandom(), ActivityTraceFlags.Recorded);
        var spans = new System.Collections.Concurrent.ConcurrentDictionary<string, Activity>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == ServerActivitySource.Name,
            Sample = (ref ActivityCreationOptions<ActivityContext> options) =>
                options.Parent.TraceId == caller.TraceId ? ActivitySamplingResult.AllDataAndRecorded : ActivitySamplingResult.None,
            ActivityStopped = span => spans[span.OperationName] = span,
        };
        ActivitySource.AddActivityListener(listener);
        await using var cluster = await StartAsync("a");
        var traceParent = $"00-{caller.TraceId}-{caller.SpanId}-01";

        await CallAsync(cluster["a"], Put, () => cluster.Clock.Jump(Delay), traceParent);
        await CallAsync(cluster["a"], new HealthCheckRequest(), traceParent: traceParent);
        await cluster["a"].StopAsync();
        await Assert.ThrowsAsync<RpcException>(() => CallAsync(cluster["a"], new LeaseGrantRequest { TTL = 5 }, traceParent: traceParent));

        var put = spans["etcdserverpb.KV/Put"];
        Assert.Equal(
            ["apply", "etcdserverpb.KV/Put", "etcdserverpb.Lease/LeaseGrant", "propose", "save in the log"],
            spans.Keys.Order(StringComparer.Ordinal));
        Assert.Equal((caller.SpanId, ActivityKind.Server, ActivityStatusCode.Unset), (put.ParentSpanId, put.Kind, put.Status));
        Assert.Equal(
            "client.address=127.0.0.1 netcd.key=k netcd.time.apply_ms=0 netcd.time.disk_ms=0 netcd.time.queue_ms=0 netcd.time.quorum_ms=0 "
                + "netcd.time.response_ms=400 rpc.grpc.status_code=0 rpc.method=Put rpc.service=etcdserverpb.KV rpc.system=grpc",
            string.Join(' ', put.TagObjects.Select(static tag => $"{tag.Key}={tag.Value}").Order(StringComparer.Ordinal)));
        Assert.Equal(ActivityStatusCode.Error, spans["etcdserverpb.Lease/LeaseGrant"].Status);
        Assert.EndsWith($"trace id = {caller.TraceId}", TooLong, StringComparison.Ordinal);
    }

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);

    private static async Task<bool> CallAsync(
        Member member,
        IMessage request,
        Action? onResponse = null,
        string? traceParent = null,
        CancellationToken cancellationToken = default)
    {
        var api = new V3Handlers(member, InProcessV3Api.Options, writeAudit: null, static (_, _, _) => { });
        var origin = new CallMetadata
        {
            Remote = new IPEndPoint(IPAddress.Loopback, 4711),
            CommonNames = ["app"],
            TraceParent = traceParent,
            ReadCredentials = static () => [],
        };
        var transport = new InMemoryTransport([request.ToByteArray()], async _ =>
        {
            if (onResponse is not null)
            {
                await member.ReadStatusAsync(); // Or the driver would see the delay as part of its apply.
                onResponse();
            }
        });
        var method = api.Methods.All.First(method => method.Descriptor.InputType == request.Descriptor);
        await api.Dispatcher.RunAsync(new V3Call(method, origin, transport, cancellationToken));
        return true;
    }

    private async Task<RunningCluster> StartAsync(params string[] names)
    {
        var cluster = RunningCluster.Create(
            options => options with { ServesV3 = true, InitialCluster = [.. names.Select(RunningCluster.InitialMemberOf)] });
        cluster.Loggers = _log;
        foreach (var name in names)
        {
            await cluster.RestartAsync(name);
        }

        await cluster.PublishedAsync();
        await cluster.TickAsync(count: 2);
        return cluster;
    }
}
