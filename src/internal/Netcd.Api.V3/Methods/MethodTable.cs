using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Responses;
using Netcd.Http.Accepting;
using Netcd.Mvcc;
using Netcd.Mvcc.Auth;
using Netcd.Platform;
using Netcd.Server.Counters;
using Netcd.Wire;
using MvccReader = Netcd.Mvcc.MvccReader;
using MvccRequestCodec = Netcd.Mvcc.Requests.MvccRequestCodec;

namespace Netcd.Api.V3.Methods;

/// <summary>Describes each method of the v3 API once: name, access rule, handler and JSON paths.</summary>
internal sealed class MethodTable
{
    private static readonly Func<object?, V3Access> AnyoneAtAnyMember = Always(new(V3Right.None) { AllowsLearner = true });
    private static readonly Func<object?, V3Access> AnyoneLinearizable = Always(new(V3Right.None) { IsLinearizable = true });
    private static readonly Func<object?, V3Access> ByKeys = Always(new(V3Right.Keys));
    private static readonly Func<object?, V3Access> ByKeysAtAnyMember = Always(new(V3Right.Keys) { AllowsLearner = true });
    private static readonly Func<object?, V3Access> User = Always(new(V3Right.User));
    private static readonly Func<object?, V3Access> CurrentUser = Always(new(V3Right.User) { IsLinearizableWithAuth = true });
    private static readonly Func<object?, V3Access> OwnAuthAccess =
        Always(new(V3Right.User) { NeedsV2Root = true, IsLinearizable = true });
    private static readonly Func<object?, V3Access> UserAtAnyMember = Always(new(V3Right.User) { AllowsLearner = true });
    private static readonly Func<object?, V3Access> V3RootLinearizable = Always(new(V3Right.Root) { IsLinearizable = true });
    private static readonly Func<object?, V3Access> Root = Always(new(V3Right.Root) { NeedsV2Root = true });
    private static readonly Func<object?, V3Access> RootAtAnyMember =
        Always(new(V3Right.Root) { NeedsV2Root = true, AllowsLearner = true });
    private static readonly Func<object?, V3Access> RootLinearizable =
        Always(new(V3Right.Root) { NeedsV2Root = true, IsLinearizable = true });

    private static readonly FileDescriptor[] Protos =
        [RpcReflection.Descriptor, V3LockReflection.Descriptor, V3ElectionReflection.Descriptor, HealthReflection.Descriptor];

    private readonly Dictionary<string, V3Method> _byPath;
    private readonly MvccReader _store;
    private readonly ResponseHeaders _headers;
    private readonly V3CallCounters _metrics;
    private readonly V3Options _options;

    public MethodTable(V3Handlers calls, MvccReader store, ResponseHeaders headers, V3CallCounters metrics, V3Options options)
    {
        (_store, _headers, _metrics, _options) = (store, headers, metrics, options);
        var (keys, leases, cluster, maintenance) = (calls.Keys, calls.Leases, calls.Cluster, calls.Maintenance);
        var (auth, locks, elections) = (calls.Users, calls.Locks, calls.Elections);
        All =
        [
            Keys("KV/Range", RangeAccess, MvccRequestCodec.DecodeRange, keys.RangeAsync, "kv/range"),
            Streaming("KV/RangeStream", RangeAccess, calls.RangeStreams.RunAsync, "kv/rangestream") with
            {
                Decode = MvccRequestCodec.DecodeRange,
            },
            Keys("KV/Put", ByKeys, MvccRequestCodec.DecodePut, keys.PutAsync, "kv/put"),
            Keys("KV/DeleteRange", ByKeys, MvccRequestCodec.DecodeDeleteRange, keys.DeleteRangeAsync, "kv/deleterange"),
            Keys("KV/Txn", ByKeys, MvccRequestCodec.DecodeTxn, keys.TxnAsync, "kv/txn"),
            Unary<CompactionRequest>("KV/Compact", RootLinearizable, keys.CompactAsync, "kv/compaction"),

            Streaming("Watch/Watch", ByKeys, calls.Watches.RunAsync, "watch"),

            Unary<LeaseGrantRequest>("Lease/LeaseGrant", CurrentUser, leases.GrantAsync, "lease/grant"),
            Unary<LeaseRevokeRequest>("Lease/LeaseRevoke", CurrentUser, leases.RevokeAsync, "lease/revoke", "kv/lease/revoke"),
            Streaming("Lease/LeaseKeepAlive", ByKeys, leases.KeepAliveAsync, "lease/keepalive"),
            Unary<LeaseTimeToLiveRequest>(
                "Lease/LeaseTimeToLive", User, leases.TimeToLiveAsync, "lease/timetolive", "kv/lease/timetolive"),
            Unary<LeaseLeasesRequest>("Lease/LeaseLeases", User, leases.ListAsync, "lease/leases", "kv/lease/leases"),

            Unary<MemberListRequest>("Cluster/MemberList", User, cluster.ListAsync, "cluster/member/list"),
            Unary<MemberAddRequest>("Cluster/MemberAdd", RootLinearizable, cluster.AddAsync, "cluster/member/add"),
            Unary<MemberRemoveRequest>("Cluster/MemberRemove", RootLinearizable, cluster.RemoveAsync, "cluster/member/remove"),
            Unary<MemberUpdateRequest>("Cluster/MemberUpdate", RootLinearizable, cluster.UpdateAsync, "cluster/member/update"),
            Unary<MemberPromoteRequest>("Cluster/MemberPromote", RootLinearizable, cluster.PromoteAsync, "cluster/member/promote"),

            Unary<StatusRequest>("Maintenance/Status", UserAtAnyMember, maintenance.StatusAsync, "maintenance/status"),
            Unary<AlarmRequest>("Maintenance/Alarm", AlarmAccess, maintenance.AlarmAsync, "maintenance/alarm"),
            Unary<DefragmentRequest>("Maintenance/Defragment", RootAtAnyMember, maintenance.DefragmentAsync, "maintenance/defragment"),
            Unary<HashRequest>("Maintenance/Hash", Root, maintenance.HashAsync, "maintenance/hash"),
            Unary<HashKVRequest>("Maintenance/HashKV", Root, maintenance.HashKeysAsync, "maintenance/hashkv"),
            Unary<MoveLeaderRequest>("Maintenance/MoveLeader", Root, maintenance.MoveLeaderAsync, "maintenance/transfer-leadership"),
            Unary<DowngradeRequest>("Maintenance/Downgrade", RootLinearizable, calls.Downgrade.DowngradeAsync, "maintenance/downgrade"),
            Streaming("Maintenance/Snapshot", RootAtAnyMember, calls.Backups.SendAsync, "maintenance/snapshot"),

            Users(EntryKind.Authenticate, AnyoneAtAnyMember, auth.AuthenticateAsync, "auth/authenticate") with { HasSecret = true },
            Unary<AuthStatusRequest>("Auth/AuthStatus", AuthStatusAccess, auth.StatusAsync, "auth/status"),
            Users(EntryKind.UserAdd, RootLinearizable, auth.AddUserAsync, "auth/user/add") with { HasSecret = true },
            Users(EntryKind.UserChangePassword, RootLinearizable, auth.ChangePasswordAsync, "auth/user/changepw") with { HasSecret = true },
            Users(EntryKind.UserGet, OwnAuthAccess, auth.GetUserAsync, "auth/user/get"),
            Users(EntryKind.UserList, RootLinearizable, auth.ListUsersAsync, "auth/user/list"),
            Users(EntryKind.RoleGet, OwnAuthAccess, auth.GetRoleAsync, "auth/role/get"),
            Users(EntryKind.RoleList, RootLinearizable, auth.ListRolesAsync, "auth/role/list"),
            AuthChange(EntryKind.AuthEnable, "auth/enable"),
            AuthChange(EntryKind.AuthDisable, "auth/disable"),
            AuthChange(EntryKind.UserDelete, "auth/user/delete"),
            AuthChange(EntryKind.UserGrantRole, "auth/user/grant"),
            AuthChange(EntryKind.UserRevokeRole, "auth/user/revoke"),
            AuthChange(EntryKind.RoleAdd, "auth/role/add"),
            AuthChange(EntryKind.RoleDelete, "auth/role/delete"),
            AuthChange(EntryKind.RoleGrantPermission, "auth/role/grant"),
            AuthChange(EntryKind.RoleRevokePermission, "auth/role/revoke"),

            Recipe(Unary<LockRequest>("Lock/Lock", ByKeys, locks.LockAsync, "lock/lock")) with { IsLongLived = true },
            Recipe(Unary<UnlockRequest>("Lock/Unlock", ByKeys, locks.UnlockAsync, "lock/unlock")),

            Recipe(Unary<CampaignRequest>("Election/Campaign", ByKeys, elections.CampaignAsync, "election/campaign"))
                with { IsLongLived = true },
            Recipe(Unary<ProclaimRequest>("Election/Proclaim", ByKeys, elections.ProclaimAsync, "election/proclaim")),
            Recipe(Unary<LeaderRequest>("Election/Leader", ByKeys, elections.LeaderAsync, "election/leader")),
            Recipe(Streaming("Election/Observe", ByKeys, elections.ObserveAsync, "election/observe")),
            Recipe(Unary<ResignRequest>("Election/Resign", ByKeys, elections.ResignAsync, "election/resign")),

            Unary<HealthCheckRequest>("Health/Check", AnyoneAtAnyMember, HealthCalls.CheckAsync) with { IsAudited = false },
            Streaming("Health/Watch", AnyoneAtAnyMember, HealthCalls.WatchAsync) with { IsAudited = false },
        ];
        _byPath = All.ToDictionary(static method => method.Path, StringComparer.Ordinal);

        V3Access AuthStatusAccess(object? request) => (auth.IsStatusOpen ? AnyoneLinearizable : V3RootLinearizable)(request);

        V3Method AuthChange(EntryKind kind, string jsonPath) => Users(kind, RootLinearizable, auth.ChangeAsync, jsonPath);
    }

    public IReadOnlyList<V3Method> All { get; }

    /// <summary>Finds a method by its gRPC path.</summary>
    public V3Method? Find(string path) => _byPath.GetValueOrDefault(path);

    private static Func<object?, V3Access> Always(V3Access access) => _ => access;

    private static V3Access RangeAccess(object? request) =>
        request is Mvcc.Requests.RangeRequest { IsSerializable: true } ? ByKeysAtAnyMember(request) : ByKeys(request);

    private static V3Access AlarmAccess(object? request) =>
        request is AlarmRequest { Action: AlarmRequest.Types.AlarmAction.Get } ? User(request) : RootLinearizable(request);

    /// <summary>Describes a method that etcd implements with a client-side recipe: all errors of its handler have code 2.</summary>
    private static V3Method Recipe(V3Method method) => method with
    {
        HandleAsync = async (request, call) =>
        {
            try
            {
                await method.HandleAsync(request, call);
            }
            catch (RpcException failure)
            {
                throw RpcErrors.WithUnknownCode(failure);
            }
        },
    };

    /// <summary>Describes a KV method. It uses the applier's decoder, and its response is encoded from the stored bytes.</summary>
    private V3Method Keys<TRequest>(
        string name,
        Func<object?, V3Access> access,
        Func<ReadOnlyMemory<byte>, TRequest> decode,
        Func<TRequest, V3Call, ValueTask<V3Result>> handleAsync,
        string jsonPath)
        where TRequest : class
    {
        return Describe(name, [jsonPath], access, RespondAsync) with { Decode = decode };

        async ValueTask RespondAsync(object? request, V3Call call)
        {
            using var values = _store.PinValues();
            var result = await handleAsync((TRequest)request!, call);
            await (KeyResponse.HasManyKeys(result) ? SendManyKeysAsync(result, call) : call.SendAsync(new KeyResponse(_headers, result)));
        }
    }

    /// <summary>A long list counts toward its connection's memory until the client has taken it.</summary>
    private async ValueTask SendManyKeysAsync(V3Result result, V3Call call)
    {
        var heldBytes = KeyResponse.MeasureHeld(result);
        var memory = heldBytes > 0 ? call.Origin.ConnectionMemory : null;
        if (memory?.TryAdd(heldBytes) == false)
        {
            throw new RpcException(new Status(StatusCode.ResourceExhausted, IConnectionMemory.Refusal));
        }

        try
        {
            await RunQueue.LeaveAsync(when: true);
            await call.SendAsync(new KeyResponse(_headers, result));
        }
        finally
        {
            memory?.Remove(heldBytes);
        }
    }

    /// <summary>Describes an Auth method. It uses the applier's decoder, for which names and passwords are bytes, as for etcd.</summary>
    private V3Method Users(
        EntryKind kind, Func<object?, V3Access> access, Func<V3AuthChange, V3Call, ValueTask<V3Response>> handleAsync, string jsonPath)
    {
        return Describe($"Auth/{kind}", [jsonPath], access, RespondAsync) with { Decode = bytes => V3AuthCodec.DecodeChange(kind, bytes) };

        async ValueTask RespondAsync(object? request, V3Call call) => await call.SendAsync(await handleAsync((V3AuthChange)request!, call));
    }

    private V3Method Unary<TRequest>(
        string name, Func<object?, V3Access> access, Func<TRequest, V3Call, ValueTask<IMessage>> handleAsync, params string[] jsonPaths) =>
        Describe(name, jsonPaths, access, async (request, call) =>
            await call.SendAsync(new MessageResponse(await handleAsync((TRequest)request!, call))));

    private V3Method Unary<TRequest>(
        string name, Func<object?, V3Access> access, Func<TRequest, V3Call, ValueTask<V3Response>> handleAsync, params string[] paths) =>
        Describe(name, paths, access, async (request, call) => await call.SendAsync(await handleAsync((TRequest)request!, call)));

    private V3Method Streaming(string name, Func<object?, V3Access> access, Func<V3Call, Task> handleAsync, params string[] jsonPaths) =>
        Describe(name, jsonPaths, access, (_, call) => new ValueTask(handleAsync(call)));

    private V3Method Describe(string name, string[] jsonPaths, Func<object?, V3Access> access, Func<object?, V3Call, ValueTask> handleAsync)
    {
        var parts = name.Split('/');
        var service = Protos.SelectMany(static proto => proto.Services).First(service => service.Name == parts[0]);
        var method = service.FindMethodByName(parts[1]);
        var parser = method.InputType.Parser.WithDiscardUnknownFields(discardUnknownFields: true);
        var type = method.IsClientStreaming ? "bidi_stream" : method.IsServerStreaming ? "server_stream" : "unary";
        var roles = _options.RolesOf(method.Name);
        return new V3Method(
            method, jsonPaths, access, bytes => parser.ParseFrom(bytes.Span), handleAsync,
            _metrics.ForMethod(V3Method.PathOf(method), type))
        {
            IsOpen = _options.OpenCalls.Contains(method.Name) && V3Options.OpenableCalls.Contains(method.Name),
            RootCheck = caller => caller.CheckRootOr(roles),
        };
    }
}
