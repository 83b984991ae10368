using Google.Protobuf;
using Google.Protobuf.Reflection;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Responses;
using Netcd.Mvcc;
using Netcd.Server.Stats;
using MvccRequestCodec = Netcd.Mvcc.Requests.MvccRequestCodec;

namespace Netcd.Api.V3.Methods;

/// <summary>Describes each method of the v3 API once: name, access rule, handler and JSON paths.</summary>
internal sealed class MethodTable
{
    private static readonly Func<object?, V3Access> Anyone = static _ => V3Access.Anyone;
    private static readonly Func<object?, V3Access> AnyoneAtAnyMember = static _ => V3Access.AnyoneAtAnyMember;
    private static readonly Func<object?, V3Access> Root = static _ => V3Access.Root;
    private static readonly Func<object?, V3Access> RootLinearizable = static _ => V3Access.RootLinearizable;

    private readonly Dictionary<string, V3Method> _byPath;
    private readonly ResponseHeaders _headers;
    private readonly V3CallCounters _metrics;

    public MethodTable(V3Handlers calls, ResponseHeaders headers, V3CallCounters metrics)
    {
        (_headers, _metrics) = (headers, metrics);
        var (keys, leases, cluster, maintenance) = (calls.Keys, calls.Leases, calls.Cluster, calls.Maintenance);
        All =
        [
            Keys("KV/Range", RangeAccess, MvccRequestCodec.DecodeRange, keys.RangeAsync, "kv/range"),
            Keys("KV/Put", Anyone, MvccRequestCodec.DecodePut, keys.PutAsync, "kv/put"),
            Keys("KV/DeleteRange", Anyone, MvccRequestCodec.DecodeDeleteRange, keys.DeleteRangeAsync, "kv/deleterange"),
            Keys("KV/Txn", Anyone, MvccRequestCodec.DecodeTxn, keys.TxnAsync, "kv/txn"),
            Unary<CompactionRequest>("KV/Compact", RootLinearizable, keys.CompactAsync, "kv/compaction"),

            Streaming("Watch/Watch", Anyone, calls.Watches.RunAsync, "watch"),

            Unary<LeaseGrantRequest>("Lease/LeaseGrant", Anyone, leases.GrantAsync, "lease/grant"),
            Unary<LeaseRevokeRequest>("Lease/LeaseRevoke", Anyone, leases.RevokeAsync, "lease/revoke", "kv/lease/revoke"),
            Streaming("Lease/LeaseKeepAlive", Anyone, leases.KeepAliveAsync, "lease/keepalive"),
            Unary<LeaseTimeToLiveRequest>(
                "Lease/LeaseTimeToLive", Anyone, leases.TimeToLiveAsync, "lease/timetolive", "kv/lease/timetolive"),
            Unary<LeaseLeasesRequest>("Lease/LeaseLeases", Anyone, leases.ListAsync, "lease/leases", "kv/lease/leases"),

            Unary<MemberListRequest>("Cluster/MemberList", Anyone, cluster.ListAsync, "cluster/member/list"),
            Unary<MemberAddRequest>("Cluster/MemberAdd", RootLinearizable, cluster.AddAsync, "cluster/member/add"),
            Unary<MemberRemoveRequest>("Cluster/MemberRemove", RootLinearizable, cluster.RemoveAsync, "cluster/member/remove"),
            Unary<MemberUpdateRequest>("Cluster/MemberUpdate", RootLinearizable, cluster.UpdateAsync, "cluster/member/update"),
            Unary<MemberPromoteRequest>("Cluster/MemberPromote", RootLinearizable, cluster.PromoteAsync, "cluster/member/promote"),

            Unary<StatusRequest>("Maintenance/Status", AnyoneAtAnyMember, maintenance.StatusAsync, "maintenance/status"),
            Unary<AlarmRequest>("Maintenance/Alarm", AlarmAccess, maintenance.AlarmAsync, "maintenance/alarm"),
            Unary<DefragmentRequest>("Maintenance/Defragment", Root, MaintenanceCalls.DefragmentAsync, "maintenance/defragment"),
            Unary<HashRequest>("Maintenance/Hash", Root, maintenance.HashAsync, "maintenance/hash"),
            Unary<HashKVRequest>("Maintenance/HashKV", Root, maintenance.HashKeysAsync, "maintenance/hashkv"),
            Unary<MoveLeaderRequest>("Maintenance/MoveLeader", Root, maintenance.MoveLeaderAsync, "maintenance/transfer-leadership"),
            Streaming("Maintenance/Snapshot", Root, calls.Backups.SendAsync, "maintenance/snapshot"),

            Unary<AuthenticateRequest>("Auth/Authenticate", Anyone, calls.Users.AuthenticateAsync, "auth/authenticate")
                with { HasSecret = true },

            Unary<HealthCheckRequest>("Health/Check", AnyoneAtAnyMember, HealthCalls.CheckAsync) with { IsAudited = false },
            Streaming("Health/Watch", AnyoneAtAnyMember, HealthCalls.WatchAsync) with { IsAudited = false },
        ];
        _byPath = All.ToDictionary(static method => method.Path, StringComparer.Ordinal);
    }

    public IReadOnlyList<V3Method> All { get; }

    /// <summary>Finds a method by its gRPC path.</summary>
    public V3Method? Find(string path) => _byPath.GetValueOrDefault(path);

    private static V3Access RangeAccess(object? request) =>
        request is Mvcc.Requests.RangeRequest { IsSerializable: true } ? V3Access.AnyoneAtAnyMember : V3Access.Anyone;

    private static V3Access AlarmAccess(object? request) =>
        request is AlarmRequest { Action: AlarmRequest.Types.AlarmAction.Get } ? V3Access.Anyone : V3Access.RootLinearizable;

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

        async ValueTask RespondAsync(object? request, V3Call call) =>
            await call.SendAsync(new KeyResponse(_headers, await handleAsync((TRequest)request!, call)));
    }

    private V3Method Unary<TRequest>(
        string name, Func<object?, V3Access> access, Func<TRequest, V3Call, ValueTask<IMessage>> handleAsync, params string[] jsonPaths) =>
        Describe(name, jsonPaths, access, async (request, call) =>
            await call.SendAsync(new MessageResponse(await handleAsync((TRequest)request!, call))));

    private V3Method Streaming(string name, Func<object?, V3Access> access, Func<V3Call, Task> handleAsync, params string[] jsonPaths) =>
        Describe(name, jsonPaths, access, (_, call) => new ValueTask(handleAsync(call)));

    private V3Method Describe(string name, string[] jsonPaths, Func<object?, V3Access> access, Func<object?, V3Call, ValueTask> handleAsync)
    {
        var parts = name.Split('/');
        var service = RpcReflection.Descriptor.FindTypeByName<ServiceDescriptor>(parts[0]) ?? HealthReflection.Descriptor.Services[0];
        var method = service.FindMethodByName(parts[1]);
        var parser = method.InputType.Parser.WithDiscardUnknownFields(discardUnknownFields: true);
        var type = method.IsClientStreaming ? "bidi_stream" : method.IsServerStreaming ? "server_stream" : "unary";
        return new V3Method(
            method, jsonPaths, access, bytes => parser.ParseFrom(bytes.Span), handleAsync,
            _metrics.ForMethod(V3Method.PathOf(method), type));
    }
}
