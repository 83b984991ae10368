using Google.Protobuf;
using Google.Protobuf.Reflection;
using Netcd.Api.V3.Messages;

namespace Netcd.Api.V3.Tests.SideBySide;

/// <summary>All gRPC methods of a server, from the service descriptors.</summary>
internal static class ServerMethods
{
    public static IReadOnlyList<MethodDescriptor> All { get; } =
    [
        .. RpcReflection.Descriptor.Services.Concat(HealthReflection.Descriptor.Services).SelectMany(static service => service.Methods)
            .DistinctBy(static method => method.InputType),
    ];

    /// <summary>Returns the JSON path of a method. etcd 3.4 has none for HashKV.</summary>
    public static string PathOf(IMessage request) => request switch
    {
        RangeRequest => "/v3/kv/range",
        PutRequest => "/v3/kv/put",
        DeleteRangeRequest => "/v3/kv/deleterange",
        TxnRequest => "/v3/kv/txn",
        CompactionRequest => "/v3beta/kv/compaction",
        LeaseGrantRequest => "/v3/lease/grant",
        LeaseRevokeRequest => "/v3/kv/lease/revoke",
        LeaseTimeToLiveRequest => "/v3/lease/timetolive",
        LeaseLeasesRequest => "/v3/lease/leases",
        LeaseKeepAliveRequest => "/v3/lease/keepalive",
        MemberListRequest => "/v3/cluster/member/list",
        MemberAddRequest => "/v3/cluster/member/add",
        MemberRemoveRequest => "/v3/cluster/member/remove",
        MemberUpdateRequest => "/v3/cluster/member/update",
        MemberPromoteRequest => "/v3/cluster/member/promote",
        AlarmRequest => "/v3/maintenance/alarm",
        StatusRequest => "/v3/maintenance/status",
        DefragmentRequest => "/v3/maintenance/defragment",
        MoveLeaderRequest => "/v3/maintenance/transfer-leadership",
        HashKVRequest => "/v3/maintenance/hashkv",
        HashRequest => "/v3/maintenance/hash",
        SnapshotRequest => "/v3/maintenance/snapshot",
        WatchRequest => "/v3/watch",
        AuthenticateRequest => "/v3/auth/authenticate",
        _ => throw new ArgumentException(request.Descriptor.Name, nameof(request)),
    };
}
