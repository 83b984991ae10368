using Google.Protobuf;
using Google.Protobuf.Reflection;
using Netcd.Api.V3.Messages;

namespace Netcd.Conformance.V3.Tests.SideBySide;

/// <summary>Sends the extremes of every 64-bit field of every request to etcd and netcd.</summary>
public sealed class IntegerExtremesTests : EtcdComparisonTestBase
{
    private static readonly long[] Extremes =
        [long.MinValue, long.MinValue + 1, -2, -1, 1L << 31, 1L << 32, long.MaxValue - 1, long.MaxValue];
    private static readonly ByteString First = ByteString.CopyFromUtf8("a");
    private static readonly ByteString End = ByteString.CopyFromUtf8("z");

    private readonly List<string> _differences = [];

    [Fact]
    public async Task Unary_requests_get_the_same_responses()
    {
        await PutKeysAsync();
        var range = new RangeRequest { Key = First, RangeEnd = End };
        var put = new PutRequest { Key = First };
        IMessage[] requests =
        [
            .. Variants(range),
            .. Variants(new RangeRequest(range) { SortOrder = RangeRequest.Types.SortOrder.Descend }),
            .. Variants(put),
            .. Variants(range).Select(variant => new TxnRequest { Success = { new RequestOp { RequestRange = variant } } }),
            .. Variants(range).Select(
                variant => new TxnRequest { Success = { new RequestOp { RequestRange = variant }, new RequestOp { RequestPut = put } } }),
            .. Enum.GetValues<Compare.Types.CompareTarget>()
                .SelectMany(
                    static target => Variants(new Compare { Key = First, Target = target, Result = Compare.Types.CompareResult.Less }))
                .Select(static compare => new TxnRequest { Compare = { compare } }),
            .. Variants(new HashKVRequest()),
            .. Variants(new LeaseTimeToLiveRequest()),
            .. Variants(new LeaseGrantRequest { ID = 9, TTL = 3600 }).SelectMany(
                static grant => (IMessage[])[grant, new LeaseRevokeRequest { ID = grant.ID }]),
            .. Variants(new LeaseRevokeRequest()),
            .. Variants(new MemberRemoveRequest()),
            .. Variants(new MemberPromoteRequest()),
            .. Variants(new MemberUpdateRequest { PeerURLs = { "http://127.0.0.1:1" } }),
            .. Variants(new MoveLeaderRequest()),
            .. Variants(new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Deactivate, Alarm = AlarmType.Nospace }),
            .. Variants(new CompactionRequest()),
        ];

        foreach (var request in requests)
        {
            await CompareAsync(
                $"{request.Descriptor.Name} {request}", server => server.CallAsync(server == Etcd ? ForEtcd(request) : request));
        }

        foreach (var request in Variants(new LeaseKeepAliveRequest()))
        {
            await CompareAsync($"keep-alive {request}", server => server.PostAsync(request));
        }

        Assert.True(_differences.Count == 0, string.Join('\n', _differences));
    }

    [Fact]
    public async Task Watches_are_created_and_canceled_alike()
    {
        await PutKeysAsync();
        foreach (var create in Variants(new WatchCreateRequest { Key = First, WatchId = 5 }))
        {
            string[] messages =
            [
                $"{new WatchRequest { CreateRequest = create }}",
                .. create.StartRevision < -1
                    ? []
                    : (string[])[$"{new WatchRequest { CancelRequest = new() { WatchId = create.WatchId } }}"],
            ];
            await CompareAsync($"{create}", server => server.ExchangeWebSocketAsync("/v3/watch", messages, responseCount: 2));
        }

        Assert.True(_differences.Count == 0, string.Join('\n', _differences));
    }

    /// <summary>A negative revision means the newest. In a transaction, etcd understands only 0 so.</summary>
    private static IMessage ForEtcd(IMessage request)
    {
        if ((request as TxnRequest)?.Clone() is not { Success: [{ RequestRange: { Revision: < 0 } range }, ..] } txn)
        {
            return request;
        }

        range.Revision = 0;
        return txn;
    }

    /// <summary>Returns copies of a message with one field set to one extreme.</summary>
    private static IEnumerable<TMessage> Variants<TMessage>(TMessage message)
        where TMessage : IMessage<TMessage> =>
        from field in message.Descriptor.Fields.InDeclarationOrder()
        where field.FieldType is FieldType.Int64 or FieldType.UInt64
        from extreme in Extremes
        select With(message.Clone(), field, field.FieldType == FieldType.Int64 ? extreme : (ulong)extreme as object);

    private static TMessage With<TMessage>(TMessage message, FieldDescriptor field, object value)
        where TMessage : IMessage
    {
        field.Accessor.SetValue(message, value);
        return message;
    }

    private async Task PutKeysAsync()
    {
        foreach (var key in (string[])["a", "b", "c", "a"])
        {
            await CompareAsync(key, server => server.CallAsync(new PutRequest { Key = ByteString.CopyFromUtf8(key) }));
        }
    }

    private async Task CompareAsync(string request, Func<V3Server, Task<string>> sendAsync)
    {
        var (expected, found) = (await sendAsync(Etcd), await sendAsync(Netcd));
        if (expected != found)
        {
            _differences.Add($"{request}\n  etcd  {expected}\n  netcd {found}");
        }
    }
}
