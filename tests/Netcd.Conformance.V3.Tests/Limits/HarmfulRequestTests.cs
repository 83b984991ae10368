using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Limits;

/// <summary>
/// Tests requests that crash etcd 3.4.23. Once in the log, they would crash it on every start, even an etcd that takes over netcd's
/// data directory.
/// </summary>
public sealed class HarmfulRequestTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Requests_that_crash_etcd_are_rejected_before_they_reach_the_log()
    {
        using var server = await V3Server.StartNetcdAsync(_directory.Child("data"), snapshotCount: 100);
        var range = new RangeRequest
        {
            Key = ByteString.CopyFromUtf8("k"),
            SortOrder = RangeRequest.Types.SortOrder.Descend,
            SortTarget = (RangeRequest.Types.SortTarget)9,
        };
        var nested = new TxnRequest { Success = { new RequestOp { RequestRange = range } } };
        foreach (var (request, expectedError) in ((IMessage, string)[])
        [
            (range, "InvalidArgument etcdserver: invalid sort option"),
            (new TxnRequest { Failure = { new RequestOp { RequestTxn = nested } } }, "InvalidArgument etcdserver: invalid sort option"),
            (new AlarmRequest { Action = (AlarmRequest.Types.AlarmAction)5 }, "InvalidArgument etcdserver: invalid alarm action"),
        ])
        {
            var before = await ReadAppliedAsync(server);

            Assert.Equal(expectedError, await server.CallAsync(request));
            Assert.Equal(before, await ReadAppliedAsync(server));
        }
    }

    private static async Task<string> ReadAppliedAsync(V3Server server) => (await server.ReadMetricsAsync()).Split('\n')
        .Single(static line => line.StartsWith("etcd_server_proposals_applied_total ", StringComparison.Ordinal));
}
