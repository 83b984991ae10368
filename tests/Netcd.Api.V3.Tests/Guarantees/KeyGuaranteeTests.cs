using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.TestKit.Files;

namespace Netcd.Api.V3.Tests.Guarantees;

public sealed class KeyGuaranteeTests : GuaranteeTestBase
{
    private static readonly RangeRequest All = new() { Key = Text("\0"), RangeEnd = Text("\0") };

    [Fact]
    public async Task Each_request_does_what_the_model_does_and_all_members_have_its_keys()
    {
        for (var step = 1; step <= Steps(1000); step++)
        {
            await PlayAsync(AnyMember(), Draw.NextForKeys());
            if (step % 50 == 0)
            {
                await CompareMembersAsync();
            }
        }
    }

    [Fact]
    public async Task Acknowledged_writes_survive_a_power_cut_of_all_members()
    {
        for (var round = 0; round < Steps(2); round++)
        {
            await FillAsync();
            await Task.WhenAll("abc".Select(name => Cluster.CrashAsync($"{name}", Random.Pick(Enum.GetValues<CrashKind>()))));
            await Task.WhenAll("abc".Select(name => Cluster.RestartAsync($"{name}")));
            await Cluster.PublishedAsync();
            Judge(guarantee: 1, All, await SendAsync(AnyMember(), All));
        }
    }

    [Fact]
    public async Task A_member_that_lags_gives_an_old_response_only_if_the_request_asks_for_it()
    {
        for (var round = 0; round < Steps(5); round++)
        {
            Cluster.Network.Isolate(Follower.Id);
            await PlayAsync(Leader, new PutRequest { Key = Draw.NextKey(), Value = Draw.NextKey() });
            var reads = Enumerable.Range(0, 200).Select(_ => Draw.NextForKeys()).Where(IsLinearizableRead).ToList();
            var replies = Task.WhenAll(reads.Select(read => BeginAsync(Follower, read)));
            await Cluster.SettleAsync();
            Cluster.Network.Reconnect(Follower.Id);
            foreach (var (read, reply) in reads.Zip(await Cluster.TickUntilDoneAsync(replies)))
            {
                Judge(guarantee: 2, read, reply);
            }
        }
    }

    [Fact]
    public async Task A_limited_result_begins_the_whole_one_and_the_parts_of_a_stream_add_up()
    {
        Options = Options with { RequestBytesMax = 60 }; // Two or three keys in a part.
        for (var round = 0; round < Steps(5); round++)
        {
            await FillAsync();
            for (var read = 0; read < 100; read++)
            {
                var range = Draw.Next<RangeRequest>();
                Judge(guarantee: 7, range, await SendAsync(Leader, range));
                if (await SendAsync(Leader, range, "RangeStream") is { Error: null } parts)
                {
                    var sum = new RangeResponse();
                    parts.Responses.ForEach(part => sum.MergeFrom(((RangeStreamResponse)part).RangeResponse));
                    Judge(guarantee: 8, range, new Reply([sum], Error: null));
                }
            }
        }
    }

    [Fact]
    public async Task A_put_keeps_nothing_of_a_key_that_its_transaction_has_deleted()
    {
        for (var step = 0; step < Steps(60); step++)
        {
            var put = new PutRequest { Key = Draw.NextKey(), IgnoreValue = Random.OneIn(2), IgnoreLease = Random.OneIn(2) };
            await PlayAsync(Leader, new PutRequest { Key = put.Key, Value = Text("kept"), Lease = 1 });
            var delete = new DeleteRangeRequest { Key = Draw.NextKey(), RangeEnd = All.RangeEnd };
            var txn = new TxnRequest { Success = { Nest(new() { RequestDeleteRange = delete }), Nest(new() { RequestPut = put }) } };

            var reply = await SendAsync(AnyMember(), txn);

            Judge(guarantee: 9, txn, reply);
            Holds(guarantee: 11, put.IgnoreValue || put.IgnoreLease || reply.Error is null, $"{txn} gets {reply}");
        }

        RequestOp Nest(RequestOp step) => Random.OneIn(2) ? step : new() { RequestTxn = new() { Success = { step } } };
    }

    private static bool IsLinearizableRead(IMessage request) => request is RangeRequest { Serializable: false }
        || (request is TxnRequest txn && txn.Success.Concat(txn.Failure).All(static step => step.RequestRange is { Serializable: false }));

    private async Task FillAsync()
    {
        await PlayAsync(AnyMember(), new DeleteRangeRequest { Key = All.Key, RangeEnd = All.RangeEnd });
        for (var step = 0; step < 25; step++)
        {
            await PlayAsync(AnyMember(), Draw.Next<PutRequest>());
        }
    }

    private async Task CompareMembersAsync()
    {
        var request = new HashKVRequest { Revision = Math.Max(Draw.Next<HashKVRequest>().Revision, 0) };
        HashSet<string> hashes = [];
        foreach (var member in Cluster.Members)
        {
            Judge(guarantee: 3, All, await SendAsync(member, All));
            var reply = await SendAsync(member, request);
            hashes.Add(reply.Error ?? $"{reply.As<HashKVResponse>().Hash}");
        }

        Holds(guarantee: 33, hashes.Count == 1, $"{request} gets {string.Join(", ", hashes)}");
    }
}
