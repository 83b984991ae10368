using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.SideBySide;

/// <summary>Calls every method of a single-member server, covering every option and every error that such a server can return.</summary>
/// <param name="server">The server to call.</param>
/// <param name="coverage">Records the requests.</param>
internal sealed class MethodScript(V3Server server, RequestCoverage coverage)
{
    private const long Lease = 77;

    /// <summary>
    /// Peer URLs where no member runs. Each is used once: a member that is added again at the same URL within a second gets the removed
    /// member's ID.
    /// </summary>
    private static readonly string[] UnusedPeerUrls =
        [.. Enumerable.Range(0, 4).Select(static _ => $"http://127.0.0.1:{FreePorts.Take()}")];

    private readonly List<string> _transcript = [];

    /// <summary>Runs the script and returns the responses, one line per call.</summary>
    public async Task<List<string>> RunAsync(bool asJson)
    {
        var self = (await server.MembersAsync())[0].ID;
        foreach (var request in Keys().Concat(Leases()).Concat(Alarms(self)))
        {
            await SendAsync(request, asJson);
        }

        await RunMemberCallsAsync(self, asJson);
        return _transcript;
    }

    private async Task SendAsync(IMessage request, bool asJson)
    {
        coverage.Record(request);
        var response = await (asJson && request is not HashKVRequest ? server.PostAsync(request) : server.CallAsync(request));
        if (request is MemberAddRequest)
        {
            // Omit the member list, which is sorted by server-specific IDs, and the reason that netcd adds to a refusal.
            response = response.Split("\"members\"")[0].Split(",\"reason\":")[0].TrimEnd('}');
        }

        _transcript.Add($"{request.Descriptor.Name} {request}: {response}");
    }

    private static IEnumerable<IMessage> Keys()
    {
        yield return new PutRequest { Key = Text("a"), Value = Text("3") };
        yield return new PutRequest { Key = Text("b"), Value = Text("2") };
        yield return new PutRequest { Key = Text("b"), Value = Text("2"), PrevKv = true };
        yield return new PutRequest { Key = Text("c"), Value = Text("1") };
        yield return new PutRequest { Key = Text("c"), IgnoreValue = true };
        yield return new PutRequest { Key = Text("c"), Value = Text("1"), IgnoreLease = true };
        yield return new PutRequest { Key = Text("c"), Value = Text("1"), IgnoreValue = true };
        yield return new PutRequest { Key = Text("c"), Lease = 5, IgnoreLease = true };
        yield return new PutRequest { Key = Text("none"), IgnoreValue = true };
        yield return new PutRequest { Value = Text("1") };
        foreach (var target in Enum.GetValues<RangeRequest.Types.SortTarget>())
        {
            foreach (var order in Enum.GetValues<RangeRequest.Types.SortOrder>())
            {
                yield return new RangeRequest { Key = Text("a"), RangeEnd = Text("d"), SortTarget = target, SortOrder = order, Limit = 2 };
            }
        }

        yield return new RangeRequest { Key = Text("a"), RangeEnd = Text("d"), MinModRevision = 3, MaxModRevision = 5 };
        yield return new RangeRequest { Key = Text("a"), RangeEnd = Text("d"), MinCreateRevision = 3, MaxCreateRevision = 4 };
        yield return new RangeRequest { Key = Text("a"), RangeEnd = Text("d"), CountOnly = true, Serializable = true };
        yield return new RangeRequest { Key = Text("a"), RangeEnd = Text("d"), KeysOnly = true, Revision = 3 };
        yield return new RangeRequest { Key = Text("a"), Revision = 1_000_000 };
        yield return new RangeRequest { Key = Text("d"), RangeEnd = Text("a") };
        yield return new DeleteRangeRequest { Key = Text("b"), RangeEnd = Text("c"), PrevKv = true };
        yield return new DeleteRangeRequest { RangeEnd = Text("c") };
        yield return new TxnRequest();
        yield return new TxnRequest { Success = { new RequestOp() } };
        yield return new TxnRequest
        {
            Compare =
            {
                new Compare
                {
                    Key = Text("a"),
                    Result = Compare.Types.CompareResult.Greater,
                    Target = Compare.Types.CompareTarget.Create,
                    CreateRevision = 1,
                },
                new Compare
                {
                    Key = Text("a"),
                    Result = Compare.Types.CompareResult.Less,
                    Target = Compare.Types.CompareTarget.Mod,
                    ModRevision = 900,
                },
                new Compare
                {
                    Key = Text("a"),
                    Result = Compare.Types.CompareResult.NotEqual,
                    Target = Compare.Types.CompareTarget.Value,
                    Value = Text("9"),
                },
                new Compare
                {
                    Key = Text("a"),
                    RangeEnd = Text("b"),
                    Result = Compare.Types.CompareResult.NotEqual,
                    Target = Compare.Types.CompareTarget.Lease,
                    Lease = 9,
                },
                new Compare { Key = Text("a"), Result = Compare.Types.CompareResult.Greater, Version = 900 },
            },
            Success = { new RequestOp { RequestPut = new PutRequest { Key = Text("a") } } },
            Failure =
            {
                new RequestOp { RequestRange = new RangeRequest { Key = Text("a") } },
                new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = Text("c") } },
                new RequestOp
                {
                    RequestTxn = new TxnRequest { Success = { new RequestOp { RequestPut = new PutRequest { Key = Text("d") } } } },
                },
            },
        };
        yield return new TxnRequest
        {
            Success =
            {
                new RequestOp { RequestPut = new PutRequest { Key = Text("a") } },
                new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = Text("a") } },
            },
        };
        yield return new HashKVRequest();
        yield return new HashKVRequest { Revision = 5 };
        yield return new CompactionRequest { Revision = 4, Physical = true };
        yield return new CompactionRequest { Revision = 3 };
        yield return new CompactionRequest { Revision = 1_000_000 };
        yield return new HashKVRequest { Revision = 3 };
        yield return new HashKVRequest { Revision = 1_000_000 };
        yield return new RangeRequest { Key = Text("a"), Revision = 3 };
    }

    private static IEnumerable<IMessage> Leases()
    {
        yield return new LeaseGrantRequest { ID = Lease, TTL = 3600 };
        yield return new LeaseGrantRequest { ID = Lease, TTL = 3600 };
        yield return new LeaseGrantRequest { ID = 78, TTL = 9_000_000_001 };
        yield return new LeaseGrantRequest { TTL = 3600 };
        yield return new PutRequest { Key = Text("leased"), Lease = Lease };
        yield return new PutRequest { Key = Text("leased"), Lease = Lease + 1 };
        yield return new LeaseTimeToLiveRequest { ID = Lease + 1, Keys = true };
        yield return new LeaseRevokeRequest { ID = Lease };
        yield return new LeaseRevokeRequest { ID = Lease };
        yield return new LeaseLeasesRequest();
        yield return new RangeRequest { Key = Text("leased") };
    }

    private static IEnumerable<IMessage> Alarms(ulong self)
    {
        yield return new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, MemberID = self, Alarm = AlarmType.Nospace };
        yield return new AlarmRequest { Alarm = AlarmType.Corrupt };
        yield return new AlarmRequest();
        yield return new StatusRequest();
        yield return new PutRequest { Key = Text("a") };
        yield return new LeaseGrantRequest { ID = 79, TTL = 60 };
        yield return new DeleteRangeRequest { Key = Text("a") };
        yield return new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Deactivate, MemberID = self, Alarm = AlarmType.Nospace };
        yield return new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Deactivate, MemberID = self, Alarm = AlarmType.Nospace };
        yield return new PutRequest { Key = Text("a") };
        yield return new StatusRequest();
        yield return new DefragmentRequest();
        yield return new MoveLeaderRequest { TargetID = 5 };
        yield return new MoveLeaderRequest { TargetID = self };
        yield return new AuthenticateRequest { Name = "root", Password = "p" };
    }

    private async Task RunMemberCallsAsync(ulong self, bool asJson)
    {
        var peerUrls = asJson ? UnusedPeerUrls[2..] : UnusedPeerUrls;
        await SendAsync(new MemberListRequest(), asJson);
        await SendAsync(new MemberListRequest { Linearizable = true }, asJson);
        await SendAsync(new MemberAddRequest(), asJson);
        await SendAsync(new MemberAddRequest { PeerURLs = { "no URL" } }, asJson);
        await SendAsync(new MemberAddRequest { PeerURLs = { peerUrls[0] }, IsLearner = true }, asJson);
        await SendAsync(new MemberAddRequest { PeerURLs = { peerUrls[1] }, IsLearner = true }, asJson);
        var learner = (await server.MembersAsync()).Single(static member => member.IsLearner).ID;
        await SendAsync(new MemberPromoteRequest { ID = learner }, asJson);
        await SendAsync(new MemberPromoteRequest { ID = self }, asJson);
        await SendAsync(new MemberPromoteRequest { ID = 5 }, asJson);
        await SendAsync(new MemberUpdateRequest { ID = 5, PeerURLs = { peerUrls[0] } }, asJson);
        await SendAsync(new MoveLeaderRequest { TargetID = learner }, asJson);
        await SendAsync(new MemberRemoveRequest { ID = learner }, asJson);
        await SendAsync(new MemberRemoveRequest { ID = learner }, asJson);
    }

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);
}
