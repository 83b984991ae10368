using Google.Protobuf;
using Google.Protobuf.Reflection;
using Netcd.Api.V3.Messages;
using Netcd.Conformance.V3.Tests.SideBySide;
using static Netcd.Conformance.V3.Tests.Users.AuthRequests;

namespace Netcd.Conformance.V3.Tests.Users;

/// <summary>Calls every method that is compared with etcd 3.5, with every option and every error.</summary>
internal static class AuthScript
{
    /// <summary>The base64 of a bcrypt hash of "hashed".</summary>
    private const string Hash = "JDJhJDA0JGFiY2RlZmdoaWprbG1ub3BxcnN0dXUzNjlMWWpKbGVnUWVHRDBDV3NqczU4ZkFTZVBLaldx";

    public static IReadOnlyList<MethodDescriptor> Methods { get; } =
        [.. ServerMethods.All.Where(static method => method.Service.Name is "Auth" or "Lock" or "Election")];

    public static IEnumerable<(string? User, IMessage Request)> Steps() =>
    [
        .. As(user: null, [.. Elections(), .. Locks(), .. WhileOff(), .. Users(), .. Roles(), .. Enable(), .. Logins()]),
        .. As(Root, Protections()),
        .. As("alice", OwnData()),
        .. TokenEnds(),
    ];

    private static IEnumerable<(string?, IMessage)> As(string? user, params IMessage[] requests) =>
        requests.Select(request => (user, request));

    /// <summary>Comes first, so that the create revision of the leader's key is 2.</summary>
    private static IMessage[] Elections()
    {
        var (leader, read) = (Leadership("e", lease: 26, revision: 2), new LeaderRequest { Name = Text("e") });
        return
        [
            GrantLease(26), GrantLease(-5), read, Campaign("e", lease: 26, "first"), read, Campaign("e", lease: 26, "first"),
            Campaign("e", lease: 26, "second"), read, new ProclaimRequest { Leader = leader, Value = Text("third") }, read,
            new ProclaimRequest(), new ProclaimRequest { Leader = new() }, new ProclaimRequest { Leader = new(leader) { Rev = 3 } },
            new ProclaimRequest { Leader = new(leader) { Lease = 99 } }, new ProclaimRequest { Leader = new(leader) { Lease = -5 } }, read,
            new ResignRequest(), new ResignRequest { Leader = new() }, new ResignRequest { Leader = new(leader) { Rev = 3 } }, read,
            new ResignRequest { Leader = leader }, new ResignRequest { Leader = leader }, new ProclaimRequest { Leader = leader }, read,
            Campaign("e", lease: 99), Campaign("", lease: -5), new LeaderRequest(), Campaign("free", lease: 0), Delete("free/", "free0"),
        ];
    }

    private static IMessage[] Locks() =>
    [
        LockOf("l", lease: 26), LockOf("l", lease: 26), Get("l/", "l0"), new UnlockRequest { Key = Text("l/1a") },
        new UnlockRequest { Key = Text("l/1a") }, new UnlockRequest(), LockOf("l", lease: 99), LockOf("l", lease: -5),
        LockOf("", lease: -5),
        new LeaseRevokeRequest { ID = -5 }, LockOf("l", lease: 26), LockOf("free", lease: 0), Delete("free/", "free0"), Get("\0", "\0"),
    ];

    private static IMessage[] WhileOff() =>
        [new AuthStatusRequest(), new AuthDisableRequest(), LogIn(Root), new AuthUserListRequest(), new AuthRoleListRequest()];

    private static IMessage[] Users() =>
    [
        AddUser(""), AddUser("alice"), AddUser("alice"), AddUser("Zoë <&>"), AddUser("\U0001F600"), AddUser("\uFF21"), AddUser("a:b c"),
        new AuthUserAddRequest { Name = "empty" },
        new AuthUserAddRequest { Name = "none", Options = new() { NoPassword = true } },
        new AuthUserAddRequest { Name = "ignored", Password = Password, Options = new() { NoPassword = true } },
        new AuthUserAddRequest { Name = "hash", HashedPassword = Hash },
        new AuthUserAddRequest { Name = "both", Password = Password, HashedPassword = Hash },
        new AuthUserAddRequest { Name = "long", Password = new string('x', 73) },
        new AuthUserAddRequest { Name = "long", Password = new string('x', 72) },
        AddUser("changed"), AddUser("rehashed"), AddUser("emptied"), AddUser("broken"),
        new AuthUserChangePasswordRequest { Name = "changed", Password = "new" },
        new AuthUserChangePasswordRequest { Name = "changed", Password = new string('x', 73) },
        new AuthUserChangePasswordRequest { Name = "rehashed", HashedPassword = Hash },
        new AuthUserChangePasswordRequest { Name = "both", Password = "new", HashedPassword = Hash },
        new AuthUserChangePasswordRequest { Name = "emptied" },
        new AuthUserChangePasswordRequest { Name = "broken", HashedPassword = "no base64" },
        new AuthUserChangePasswordRequest { Name = "broken", HashedPassword = "bm8gaGFzaA==" },
        new AuthUserChangePasswordRequest { Name = "none" },
        new AuthUserChangePasswordRequest { Name = "missing", Password = Password },
        new AuthUserChangePasswordRequest { Password = Password },
        new AuthUserGetRequest { Name = "alice" }, new AuthUserGetRequest { Name = "missing" }, new AuthUserGetRequest(),
        new AuthUserListRequest(),
        new AuthUserDeleteRequest { Name = "a:b c" }, new AuthUserDeleteRequest { Name = "a:b c" }, new AuthUserDeleteRequest(),
    ];

    private static IMessage[] Roles() =>
    [
        AddRole(""), AddRole("r"), AddRole("r"), AddRole("q"), AddRole("other"), AddRole("deleted"), new AuthRoleListRequest(),
        new AuthRoleGetRequest { Role = "r" }, new AuthRoleGetRequest { Role = Root }, new AuthRoleGetRequest(),
        Grant("r", Read, "b", "d"), Grant("r", Write, "b", "d"), Grant("r", ReadWrite, "b"), Grant("r", Read, "b"), Grant("r", Read, "a"),
        Grant("r", ReadWrite, "x", "\0"), Grant("q", Read, "d", "f"), Grant("q", (Permission.Types.Type)7, "m"),
        Grant("other", Read, "\0", "\0"),
        Grant("r", Read, ""), Grant("r", Read, "", "\0"), Grant("r", Read, "d", "d"), Grant("r", Read, "d", "b"),
        Grant("missing", Read, "a"), Grant("missing", Read, ""), Grant(Root, Read, "a"), new AuthRoleGrantPermissionRequest { Name = "r" },
        new AuthRoleGetRequest { Role = "r" }, new AuthRoleGetRequest { Role = "q" },
        Revoke("r", "b"), Revoke("r", "b"), Revoke("r", "b", "c"), Revoke("r", ""), Revoke("missing", "a"), Revoke("r", "x", "\0"),
        new AuthRoleGetRequest { Role = "r" },
        GrantRole("alice", "r"), GrantRole("alice", "r"), GrantRole("alice", "q"), GrantRole("alice", "deleted"),
        GrantRole("alice", "missing"), GrantRole("missing", "r"), GrantRole("missing", "missing"), GrantRole("alice", ""),
        new AuthUserGetRequest { Name = "alice" },
        new AuthUserRevokeRoleRequest { Name = "alice", Role = "other" }, new AuthUserRevokeRoleRequest { Name = "missing", Role = "r" },
        new AuthRoleDeleteRequest { Role = "deleted" }, new AuthRoleDeleteRequest { Role = "deleted" },
        new AuthRoleDeleteRequest { Role = Root }, new AuthUserGetRequest { Name = "alice" },
    ];

    private static IMessage[] Enable() =>
    [
        new AuthEnableRequest(), AddUser(Root), new AuthEnableRequest(), GrantRole(Root, Root), new AuthEnableRequest(),
        new AuthEnableRequest(), new AuthStatusRequest(), LogIn(Root),
    ];

    private static IMessage[] Logins() =>
    [
        LogIn(""), LogIn("missing"), LogIn("alice", "wrong"), LogIn("alice", ""), LogIn("alice"), LogIn("Zoë <&>"), LogIn("empty", ""),
        LogIn("none", ""), LogIn("none"), LogIn("ignored"), LogIn("both", "hashed"),
        LogIn("both", "new"), LogIn("long", new string('x', 72)), LogIn("long", new string('x', 71)), LogIn("long", new string('x', 73)),
        LogIn("changed"), LogIn("changed", "new"), LogIn("rehashed", "hashed"), LogIn("emptied", ""), LogIn("emptied"), LogIn("broken"),
    ];

    private static IMessage[] Protections() =>
    [
        new AuthEnableRequest(), new AuthUserDeleteRequest { Name = Root }, new AuthUserRevokeRoleRequest { Name = Root, Role = Root },
        new AuthRoleDeleteRequest { Role = Root }, new AuthRoleGetRequest { Role = Root }, AddRole(Root), Grant(Root, Read, "a"),
        new AuthRoleGetRequest { Role = Root }, new AuthRoleListRequest(), new AuthRoleDeleteRequest { Role = Root },
    ];

    private static IMessage[] OwnData() =>
    [
        new AuthUserGetRequest { Name = "alice" }, new AuthUserGetRequest { Name = "missing" }, new AuthRoleGetRequest { Role = "r" },
        new AuthRoleGetRequest { Role = "other" }, new AuthRoleGetRequest { Role = "missing" },
        new AuthUserChangePasswordRequest { Name = "alice", Password = "new" },
        Get("a"), Get("a", "b"), Get("a", "a\0"), Get("d", "f"), Get("d", "g"), Get("e", "\0"), Get("m"), Put("m"), Put("c"),
        Get(""), Put(""), new TxnRequest(), WatchOf("a"), WatchOf("z"), WatchOf(""),
    ];

    private static IEnumerable<(string?, IMessage)> TokenEnds() =>
    [
        (Root, new AuthUserRevokeRoleRequest { Name = "alice", Role = "q" }), ("alice", Get("d")), ("alice", Get("a")),
        (Root, new AuthUserChangePasswordRequest { Name = "alice", Password = Password }),
        .. As("alice", Get("a"), Put("c"), WatchOf("a"), new AuthUserListRequest(), new StatusRequest(), LogIn("alice"), Get("a")),
        (Root, new AuthUserDeleteRequest { Name = "alice" }), ("alice", Get("a")), (Root, AddUser("alice")), ("alice", Get("a")),
        (Root, new AuthDisableRequest()), .. As("changed", Get("a"), Put("a"), new AuthEnableRequest(), Get("a")),
    ];
}
