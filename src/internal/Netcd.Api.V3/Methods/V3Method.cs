using Google.Protobuf.Reflection;
using Netcd.Api.V3.Auth;
using Netcd.Api.V3.Calls;
using Netcd.Mvcc.Requests;
using Netcd.Server.Counters;
using Netcd.Server.Time;
using Netcd.Wire;

namespace Netcd.Api.V3.Methods;

/// <summary>One method of the v3 API, as gRPC, JSON and WebSockets all serve it.</summary>
/// <param name="Descriptor">Its name, its message types, and whether they are streamed.</param>
/// <param name="JsonPaths">Its paths below <c>/v3/</c>.</param>
/// <param name="AccessOf">Who may make a request. The request is null for a client stream.</param>
/// <param name="Decode">Decodes one request.</param>
/// <param name="HandleAsync">Executes an admitted request and sends the responses.</param>
/// <param name="Metrics">Counts its calls.</param>
internal sealed record V3Method(
    MethodDescriptor Descriptor,
    string[] JsonPaths,
    Func<object?, V3Access> AccessOf,
    Func<ReadOnlyMemory<byte>, object> Decode,
    Func<object?, V3Call, ValueTask> HandleAsync,
    GrpcMethodCounters Metrics)
{
    private readonly string? _requestType = Descriptor.Name == "Compact" ? RequestHistograms.NameOf(EntryKind.Compaction)
        : Enum.TryParse(Descriptor.Name, out EntryKind kind) ? RequestHistograms.NameOf(kind)
        : null;

    /// <summary>The gRPC path, such as <c>/etcdserverpb.KV/Range</c>.</summary>
    public string Path { get; } = PathOf(Descriptor);

    public bool HasRequestStream { get; } = Descriptor.IsClientStreaming;

    public bool HasResponseStream { get; } = Descriptor.IsServerStreaming;

    /// <summary>Whether a call may last without limit, so that the transport must watch for its deadline and its client's close.</summary>
    public bool IsLongLived { get; init; } = Descriptor.IsServerStreaming;

    /// <summary>Whether it keeps or frees what others wait for, so that it must not wait behind a heavy client.</summary>
    public bool IsUrgent { get; } = Descriptor.Name is "LeaseKeepAlive" or "LeaseRevoke" or "Compact" or "Unlock" or "Resign";

    /// <summary>Whether it streams changes, so that it must end on a member that cannot follow the cluster.</summary>
    public bool StreamsChanges { get; } = Descriptor.Service.Name == "Watch" || Descriptor.Name == "Observe";

    /// <summary>Whether it takes its turn and counts toward rate limits, unless it is urgent. An operator's calls do not.</summary>
    public bool IsMetered { get; } = Descriptor.Service.Name is "KV" or "Lease" or "Lock" or "Election";

    /// <summary>Whether the operator has opened it to anybody.</summary>
    public bool IsOpen { get; init; }

    /// <summary>The rule for a request that needs <see cref="V3Right.Root"/>. The operator may have opened it to further roles.</summary>
    public required PermissionCheck RootCheck { get; init; }

    /// <inheritdoc cref="TimedRequest.IsKeyRequest"/>
    public bool IsKeyRequest { get; } =
        Descriptor.Name is "Range" or "RangeStream" or "Put" or "DeleteRange" or "Txn" or "LeaseGrant" or "LeaseRevoke";

    /// <summary>Whether it may begin on the socket thread. Its handler then leaves that thread before long work.</summary>
    public bool BeginsInline { get; } = Descriptor.Service.Name is "Lock" or "Election" || Descriptor.Name
        is "Range" or "Put" or "DeleteRange" or "Txn" or "Watch" or "LeaseKeepAlive" or "LeaseTimeToLive" or "Status" or "MemberList";

    /// <summary>Whether a long call is a slow one. A stream or a lock lasts as long as the clients want.</summary>
    public bool IsTimed => !IsLongLived || IsKeyRequest;

    /// <summary>What its handler spends its time on, unless it says otherwise.</summary>
    public RequestPhase Phase { get; } = Descriptor.Name switch
    {
        "MemberAdd" or "MemberRemove" or "MemberUpdate" or "MemberPromote" or "MoveLeader" or "Downgrade" or "LeaseTimeToLive" =>
            RequestPhase.Quorum,
        "Defragment" => RequestPhase.Disk,
        "Hash" or "HashKV" => RequestPhase.Apply,
        _ => RequestPhase.Queue,
    };

    /// <summary>Whether it is audited and traced. Health checks are not.</summary>
    public bool IsAudited { get; init; } = true;

    /// <summary>Whether the request contains a password, so that its bytes must be zeroed.</summary>
    public bool HasSecret { get; init; }

    public static string PathOf(MethodDescriptor method) => $"/{method.Service.FullName}/{method.Name}";

    /// <summary>Returns the label of a request in the latency histogram, or null for a method that etcd does not time there.</summary>
    public string? RequestTypeOf(object? request) => request is TxnRequest { IsReadOnly: true } ? "ReadonlyTxn" : _requestType;
}
