using Google.Protobuf;
using Netcd.Api.V3.Messages;

namespace Netcd.Conformance.V3.Tests.Users;

/// <summary>Short forms of the requests that tests of users and roles need most.</summary>
internal static class AuthRequests
{
    public const string Root = "root";
    public const string Password = "p";
    public const Permission.Types.Type Read = Permission.Types.Type.Read;
    public const Permission.Types.Type Write = Permission.Types.Type.Write;
    public const Permission.Types.Type ReadWrite = Permission.Types.Type.Readwrite;

    public static ByteString Text(string text) => ByteString.CopyFromUtf8(text);

    public static AuthenticateRequest LogIn(string user, string password = Password) => new() { Name = user, Password = password };

    public static AuthUserAddRequest AddUser(string user) => new() { Name = user, Password = Password };

    public static AuthRoleAddRequest AddRole(string role) => new() { Name = role };

    public static AuthUserGrantRoleRequest GrantRole(string user, string role) => new() { User = user, Role = role };

    public static AuthRoleGrantPermissionRequest Grant(string role, Permission.Types.Type type, string key, string end = "") =>
        new() { Name = role, Perm = new() { PermType = type, Key = Text(key), RangeEnd = Text(end) } };

    public static AuthRoleRevokePermissionRequest Revoke(string role, string key, string end = "") =>
        new() { Role = role, Key = Text(key), RangeEnd = Text(end) };

    public static PutRequest Put(string key, long lease = 0, bool prevKv = false) =>
        new() { Key = Text(key), Value = Text("v"), Lease = lease, PrevKv = prevKv };

    public static RangeRequest Get(string key, string end = "") => new() { Key = Text(key), RangeEnd = Text(end) };

    public static DeleteRangeRequest Delete(string key, string end = "", bool prevKv = false) =>
        new() { Key = Text(key), RangeEnd = Text(end), PrevKv = prevKv };

    public static WatchRequest WatchOf(string key, string end = "") =>
        new() { CreateRequest = new() { Key = Text(key), RangeEnd = Text(end) } };

    public static LeaseGrantRequest GrantLease(long id) => new() { ID = id, TTL = 3600 };

    public static LockRequest LockOf(string name, long lease) => new() { Name = Text(name), Lease = lease };

    public static CampaignRequest Campaign(string name, long lease, string value = "") =>
        new() { Name = Text(name), Lease = lease, Value = Text(value) };

    public static LeaderKey Leadership(string name, long lease, long revision) =>
        new() { Name = Text(name), Key = Text($"{name}/{lease:x}"), Lease = lease, Rev = revision };

    public static TxnRequest Then(IMessage request) => new() { Success = { OperationOf(request) } };

    public static TxnRequest Else(IMessage request) => new() { Failure = { OperationOf(request) } };

    /// <summary>Adds a user and a role of the same name with one permission.</summary>
    public static IMessage[] UserWith(string user, Permission.Types.Type type, string key, string end) =>
        [AddUser(user), AddRole(user), Grant(user, type, key, end), GrantRole(user, user)];

    /// <summary>Adds root, and enables authentication.</summary>
    public static IMessage[] EnableAuth() => [AddUser(Root), GrantRole(Root, Root), new AuthEnableRequest()];

    private static RequestOp OperationOf(IMessage request) => request switch
    {
        RangeRequest range => new() { RequestRange = range },
        PutRequest put => new() { RequestPut = put },
        DeleteRangeRequest delete => new() { RequestDeleteRange = delete },
        _ => new() { RequestTxn = (TxnRequest)request },
    };
}
