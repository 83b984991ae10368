using Google.Protobuf;
using Google.Protobuf.Reflection;
using Netcd.Api.V3.Messages;

namespace Netcd.Conformance.V3.Tests.SideBySide;

/// <summary>All gRPC methods of a server, from the service descriptors.</summary>
internal static class ServerMethods
{
    public static IReadOnlyList<MethodDescriptor> All { get; } =
    [
        .. new[] { RpcReflection.Descriptor, V3LockReflection.Descriptor, V3ElectionReflection.Descriptor, HealthReflection.Descriptor }
            .SelectMany(static proto => proto.Services).SelectMany(static service => service.Methods),
    ];

    /// <summary>Finds the first method that takes a request.</summary>
    public static MethodDescriptor Of(IMessage request) => All.First(method => method.InputType == request.Descriptor);

    public static MethodDescriptor Observe { get; } = All.Single(static method => method.Name == "Observe");

    public static MethodDescriptor RangeStream { get; } = All.Single(static method => method.Name == "RangeStream");

    /// <summary>Returns the JSON path of a method. etcd 3.4 has none for HashKV.</summary>
    /// <param name="request">The request.</param>
    /// <param name="method">The method, if several take such a request.</param>
    public static string PathOf(IMessage request, MethodDescriptor? method = null) => request switch
    {
        RangeRequest => method == RangeStream ? "/v3/kv/rangestream" : "/v3/kv/range",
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
        DowngradeRequest => "/v3/maintenance/downgrade",
        HashKVRequest => "/v3/maintenance/hashkv",
        HashRequest => "/v3/maintenance/hash",
        SnapshotRequest => "/v3/maintenance/snapshot",
        WatchRequest => "/v3/watch",
        AuthenticateRequest => "/v3/auth/authenticate",
        AuthEnableRequest => "/v3/auth/enable",
        AuthDisableRequest => "/v3/auth/disable",
        AuthStatusRequest => "/v3/auth/status",
        AuthUserAddRequest => "/v3/auth/user/add",
        AuthUserGetRequest => "/v3/auth/user/get",
        AuthUserListRequest => "/v3/auth/user/list",
        AuthUserDeleteRequest => "/v3/auth/user/delete",
        AuthUserChangePasswordRequest => "/v3/auth/user/changepw",
        AuthUserGrantRoleRequest => "/v3/auth/user/grant",
        AuthUserRevokeRoleRequest => "/v3/auth/user/revoke",
        AuthRoleAddRequest => "/v3/auth/role/add",
        AuthRoleGetRequest => "/v3/auth/role/get",
        AuthRoleListRequest => "/v3/auth/role/list",
        AuthRoleDeleteRequest => "/v3/auth/role/delete",
        AuthRoleGrantPermissionRequest => "/v3/auth/role/grant",
        AuthRoleRevokePermissionRequest => "/v3/auth/role/revoke",
        LockRequest => "/v3/lock/lock",
        UnlockRequest => "/v3/lock/unlock",
        CampaignRequest => "/v3/election/campaign",
        ProclaimRequest => "/v3/election/proclaim",
        LeaderRequest => method == Observe ? "/v3/election/observe" : "/v3/election/leader",
        ResignRequest => "/v3/election/resign",
        _ => throw new ArgumentException(request.Descriptor.Name, nameof(request)),
    };
}
