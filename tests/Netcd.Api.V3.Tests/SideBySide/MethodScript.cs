using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.TestKit.Processes;

namespace Netcd.Api.V3.Tests.SideBySide;

/// <summary>Calls every method of a server of one member, with every option and into every error that such a server has.</summary>
/// <param name="server">It.</param>
/// <param name="coverage">Notes what was called.</param>
internal sealed class MethodScript(V3Server server, Coverage coverage)
{
    private const long Lease = 77;

    /// <summary>Where no member ever is. Who comes back to the same place within a second has the ID of the member that was removed.</summary>
    private static readonly string[] Elsewhere = [.. Enumerable.Range(0, 4).Select(static _ => $"http://127.0.0.1:{FreePorts.Take()}")];

    private readonly List<string> _told = [];

    /// <summary>What the server answers, one line for each call.</summary>
    public async Task<List<string>> PlayAsync(bool asJson)
    {
        var self = (await server.MembersAsync())[0].ID;
        foreach (var request in Keys().Concat(Leases()).Concat(Alarms(self)))
        {
            await AskAsync(request, asJson);
        }

        await PlayMembersAsync(self, asJson);
        return _told;
    }

    private async Task AskAsync(IMessage request, bool asJson)
    {
        coverage.Note(request);
        var answer = await (asJson && request is not HashKVRequest ? server.PostAsync(request) : server.CallAsync(request));
        _told.Add($"{request.Descriptor.Name} {request}: {(request is MemberAddRequest ? answer.Split("\"members\"")[0] : answer)}"); // They stand in the order of their IDs.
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
                new Compare { Key = Text("a"), Result = Compare.Types.CompareResult.Greater, Target = Compare.Types.CompareTarget.Create, CreateRevision = 1 },
                new Compare { Key = Text("a"), Result = Compare.Types.CompareResult.Less, Target = Compare.Types.CompareTarget.Mod, ModRevision = 900 },
                new Compare { Key = Text("a"), Result = Compare.Types.CompareResult.NotEqual, Target = Compare.Types.CompareTarget.Value, Value = Text("9") },
                new Compare { Key = Text("a"), RangeEnd = Text("b"), Result = Compare.Types.CompareResult.NotEqual, Target = Compare.Types.CompareTarget.Lease, Lease = 9 },
                new Compare { Key = Text("a"), Result = Compare.Types.CompareResult.Greater, Version = 900 },
            },
            Success = { new RequestOp { RequestPut = new PutRequest { Key = Text("a") } } },
            Failure =
            {
                new RequestOp { RequestRange = new RangeRequest { Key = Text("a") } },
                new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = Text("c") } },
                new RequestOp { RequestTxn = new TxnRequest { Success = { new RequestOp { RequestPut = new PutRequest { Key = Text("d") } } } } },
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

    private async Task PlayMembersAsync(ulong self, bool asJson)
    {
        var elsewhere = asJson ? Elsewhere[2..] : Elsewhere;
        await AskAsync(new MemberListRequest(), asJson);
        await AskAsync(new MemberListRequest { Linearizable = true }, asJson);
        await AskAsync(new MemberAddRequest(), asJson);
        await AskAsync(new MemberAddRequest { PeerURLs = { "no URL" } }, asJson);
        await AskAsync(new MemberAddRequest { PeerURLs = { elsewhere[0] }, IsLearner = true }, asJson);
        await AskAsync(new MemberAddRequest { PeerURLs = { elsewhere[1] }, IsLearner = true }, asJson);
        var learner = (await server.MembersAsync()).Single(static member => member.IsLearner).ID;
        await AskAsync(new MemberPromoteRequest { ID = learner }, asJson);
        await AskAsync(new MemberPromoteRequest { ID = self }, asJson);
        await AskAsync(new MemberPromoteRequest { ID = 5 }, asJson);
        await AskAsync(new MemberUpdateRequest { ID = 5, PeerURLs = { elsewhere[0] } }, asJson);
        await AskAsync(new MoveLeaderRequest { TargetID = learner }, asJson);
        await AskAsync(new MemberRemoveRequest { ID = learner }, asJson);
        await AskAsync(new MemberRemoveRequest { ID = learner }, asJson);
    }

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);
}
