using Google.Protobuf;
using Google.Protobuf.Reflection;
using Netcd.Api.V3.Messages;
using Netcd.Conformance.V3.Tests.SideBySide;
using static Netcd.Conformance.V3.Tests.Users.AuthRequests;

namespace Netcd.Conformance.V3.Tests.Users;

/// <summary>Who may make each request, by the strictest rule of any etcd release. It shares nothing with the server's rules.</summary>
internal static class PermissionCases
{
    public const string Denied = "PermissionDenied etcdserver: permission denied";

    private const string Key = "app/k";
    private const long Lease = 7;
    private const string NoMember = "NotFound etcdserver: member not found";

    private static readonly string?[] Roots = ["admin", Root];
    private static readonly string?[] Editors = ["editor", .. Roots];
    private static readonly string?[] Readers = ["reader", .. Editors];
    private static readonly string?[] Writers = ["writer", .. Editors];
    private static readonly string?[] AllUsers = ["stranger", "reader", "writer", .. Editors];

    private static readonly Func<IMessage, TxnRequest>[] Nestings = [Then, Else, static inner => Then(Else(Then(inner)))];

    /// <summary>Attaches <see cref="Key"/> to <see cref="Lease"/>.</summary>
    private static readonly IMessage[] Leased = [GrantLease(Lease), Put(Key, Lease)];

    /// <summary>All callers. Null has no credentials.</summary>
    public static string?[] Everyone { get; } = [null, .. AllUsers];

    /// <summary>Creates the callers. Each user may also read and write the key <c>shared</c>.</summary>
    public static IMessage[] Setup { get; } =
    [
        .. UserWith("stranger", ReadWrite, "app0", "b"), .. UserWith("reader", Read, "app/", "app0"),
        .. UserWith("writer", Write, "app/", "app0"), .. UserWith("editor", ReadWrite, "app/", "app0"),
        AddUser("admin"), GrantRole("admin", Root), AddRole("shared"), Grant("shared", ReadWrite, "shared"),
        .. AllUsers[..^1].Select(static user => GrantRole(user!, "shared")), .. EnableAuth(),
    ];

    /// <param name="peerUrl">The server's own peer URL, so that no member is added.</param>
    public static PermissionCase[] All(string peerUrl) => [.. Keys(), .. Leases(), .. Cluster(peerUrl), .. Users(), .. Recipes()];

    private static PermissionCase[] Keys() =>
    [
        new(Readers, Get(Key)),
        new(Readers, new RangeRequest { Key = Text(Key), Serializable = true }),
        new(Readers, new RangeRequest { Key = Text("app/"), RangeEnd = Text("app0"), CountOnly = true }),
        new(Roots, Get("app/", "app1")),
        new(Roots, Get(Key, "\0")),
        new(Readers, Get("app/", "app0")) { Method = ServerMethods.RangeStream, EtcdDiffers = "It lacks the method." },
        new(Roots, Get("app/", "app1")) { Method = ServerMethods.RangeStream, EtcdDiffers = "It lacks the method." },
        new(Writers, Put(Key)),
        new(Editors, Put(Key, prevKv: true)),
        new(Writers, Put("shared", Lease)) { Before = Leased },
        new(Writers, Delete(Key)) { Before = [Put(Key)] },
        new(Editors, Delete(Key, prevKv: true)),
        new(Roots, Delete(Key, "\0")),
        new(Readers, new TxnRequest { Compare = { new Compare { Key = Text(Key) } } }),
        new(Roots, new TxnRequest { Compare = { new Compare { Key = Text(Key), RangeEnd = Text("\0") } } }),
        .. Nestings.SelectMany(static nest => (PermissionCase[])
        [
            new(Readers, nest(Get(Key))),
            new(Writers, nest(Put(Key))),
            new(Editors, nest(Put(Key, prevKv: true))),
            new(Writers, nest(Put("shared", Lease))) { Before = Leased },
            new(Writers, nest(Delete(Key))),
            new(Editors, nest(Delete(Key, prevKv: true))),
            new(Readers, nest(new TxnRequest { Compare = { new Compare { Key = Text(Key) } } })),
        ]),
        new(Roots, new CompactionRequest { Revision = 1_000_000 })
        {
            Error = "OutOfRange etcdserver: mvcc: required revision is a future revision",
        },
        new(Readers, WatchOf(Key)),
        new(Roots, WatchOf("app/", "app1")),
        new(Roots, WatchOf(Key, "\0")) { EtcdDiffers = "Before 3.5.33, it checks only the first key." },
    ];

    private static PermissionCase[] Leases() =>
    [
        new(AllUsers, new LeaseGrantRequest { TTL = 3600 }),
        new(Writers, new LeaseRevokeRequest { ID = Lease }) { Before = Leased },
        new(AllUsers, new LeaseRevokeRequest { ID = Lease + 1 }) { Before = [GrantLease(Lease + 1)] },
        new(Writers, new LeaseKeepAliveRequest { ID = Lease }) { Before = Leased },
        new(AllUsers, new LeaseKeepAliveRequest { ID = Lease + 1 }) { Before = [GrantLease(Lease + 1)] },
        new(AllUsers, new LeaseTimeToLiveRequest { ID = Lease }) { Before = Leased },
        new(Readers, new LeaseTimeToLiveRequest { ID = Lease, Keys = true }) { Before = Leased },
        new(Readers, new LeaseLeasesRequest()) { Before = Leased },
    ];

    private static PermissionCase[] Cluster(string peerUrl) =>
    [
        new(AllUsers, new MemberListRequest()),
        new(AllUsers, new MemberListRequest { Linearizable = true }),
        new(Roots, new MemberAddRequest { PeerURLs = { peerUrl }, IsLearner = true })
        {
            Error = "FailedPrecondition etcdserver: Peer URLs already exists",
        },
        new(Roots, new MemberUpdateRequest { ID = 5, PeerURLs = { peerUrl } }) { Error = NoMember },
        new(Roots, new MemberRemoveRequest { ID = 5 }) { Error = NoMember },
        new(Roots, new MemberPromoteRequest { ID = 5 }) { Error = NoMember },
        new(AllUsers, new StatusRequest()) { EtcdDiffers = "From 3.5.28 to 3.5.31, it needs root." },
        new(AllUsers, new AlarmRequest()),
        new(Roots, new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate }),
        new(Roots, new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Deactivate, Alarm = AlarmType.Nospace }),
        new(Roots, new DefragmentRequest()),
        new(Roots, new HashRequest()),
        new(Roots, new HashKVRequest()),
        new(Roots, new MoveLeaderRequest { TargetID = 5 }) { Error = "FailedPrecondition etcdserver: bad leader transferee" },
        new(Roots, new DowngradeRequest { Version = "2.0" }) { Error = "InvalidArgument etcdserver: invalid downgrade target version" },
        new(Roots, new SnapshotRequest()),
        new(Everyone, new HealthCheckRequest()),
        new(Everyone, new HealthCheckRequest()) { Method = HealthReflection.Descriptor.Services[0].FindMethodByName("Watch") },
    ];

    private static PermissionCase[] Recipes()
    {
        IMessage[] vacant = [GrantLease(Lease), Delete("app/n/", "app/n0")];
        IMessage[] held = [.. vacant, Campaign("app/n", Lease)];
        var (absent, read) = (Leadership("app/n", Lease, revision: 0), new LeaderRequest { Name = Text("app/n") });
        return
        [
            new(Editors, LockOf("app/n", Lease)) { Before = vacant },
            new(Writers, new UnlockRequest { Key = absent.Key }) { Before = held },
            new(Editors, Campaign("app/n", Lease)) { Before = vacant },
            new(Roots, Campaign("own", Lease))
            {
                Before = [GrantLease(Lease), Delete("own/", "own0"), Grant("editor", ReadWrite, "own/7")],
                EtcdDiffers = "It puts the key of a candidate who may not read the others, and fails only then.",
            },
            new(Editors, new ProclaimRequest { Leader = absent }) { Before = vacant },
            new(Editors, new ResignRequest { Leader = absent }) { Before = vacant },
            new(Readers, read) { Before = held },
            new(Readers, read) { Before = held, Method = ServerMethods.Observe, EtcdDiffers = "It ends the stream without an error." },
        ];
    }

    private static PermissionCase[] Users() =>
    [
        new(Everyone, LogIn("reader")),
        new(Roots, new AuthStatusRequest()),
        new(Roots, new AuthEnableRequest()),
        new(Roots, new AuthDisableRequest()),
        new(Roots, AddUser("u")) { Before = [new AuthUserDeleteRequest { Name = "u" }] },
        new(["reader", .. Roots], new AuthUserGetRequest { Name = "reader" }),
        new(Roots, new AuthUserListRequest()),
        new(Roots, new AuthUserChangePasswordRequest { Name = "u", Password = "new" }) { Before = [AddUser("u")] },
        new(Roots, AddRole("r")) { Before = [new AuthRoleDeleteRequest { Role = "r" }] },
        new(["reader", .. Roots], new AuthRoleGetRequest { Role = "reader" }),
        new(Roots, new AuthRoleListRequest()),
        new(Roots, GrantRole("u", "r")) { Before = [new AuthUserRevokeRoleRequest { Name = "u", Role = "r" }] },
        new(Roots, new AuthUserRevokeRoleRequest { Name = "u", Role = "r" }) { Before = [GrantRole("u", "r")] },
        new(Roots, Grant("r", Read, Key)),
        new(Roots, Revoke("r", Key)) { Before = [Grant("r", Read, Key)] },
        new(Roots, new AuthRoleDeleteRequest { Role = "r" }) { Before = [AddRole("r")] },
        new(Roots, new AuthUserDeleteRequest { Name = "u" }) { Before = [AddUser("u")] },
    ];
}

/// <summary>A request, and the callers who may make it.</summary>
internal sealed record PermissionCase(string?[] Allowed, IMessage Request)
{
    public MethodDescriptor Method { get; init; } = ServerMethods.Of(Request);

    /// <summary>What root sends before each attempt. These requests may fail.</summary>
    public IMessage[] Before { get; init; } = [];

    /// <summary>The error for an allowed caller, if a success would disturb the server.</summary>
    public string? Error { get; init; }

    /// <summary>Why etcd 3.5.30 is no reference for this case; null if it is.</summary>
    public string? EtcdDiffers { get; init; }

    /// <summary>Returns the error for a caller who is not allowed.</summary>
    /// <remarks>Both servers give Lock and Election the code Unknown. Only etcd does so for some maintenance calls.</remarks>
    public string DenialOf(string? user, bool isEtcd)
    {
        var (code, text) = user is null ? ("InvalidArgument", "user name is empty") : ("PermissionDenied", "permission denied");
        return Method.Service.Name is "Lock" or "Election" ? $"Unknown etcdserver: {text}"
            : isEtcd && Method.Name is "Defragment" or "Hash" or "HashKV" or "Snapshot" ? $"Unknown auth: {text}"
            : $"{code} etcdserver: {text}";
    }
}
