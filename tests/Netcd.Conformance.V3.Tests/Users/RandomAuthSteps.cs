using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Conformance.V3.Tests.SideBySide;
using static Netcd.Conformance.V3.Tests.Users.AuthRequests;

namespace Netcd.Conformance.V3.Tests.Users;

/// <summary>Generates changes of a few users and roles, and requests of these users on the keys of their permissions.</summary>
internal sealed class RandomAuthSteps(int seed)
{
    private static readonly string[] Users = ["u1", "u2", "u3"];
    private static readonly string[] Roles = ["r1", "r2", "r3"];

    private readonly Random _random = new(seed);
    private readonly RandomGrpcRequests _requests = new(seed) { HasInvertedRanges = false };
    private readonly List<AuthRoleGrantPermissionRequest> _grants = [Grant("r1", Read, "a")];

    public IEnumerable<(string? User, IMessage Request)> Take(int count)
    {
        IMessage[] start =
        [
            .. Users.Select(AddUser), .. Roles.Select(AddRole), .. Users.Zip(Roles, GrantRole), .. EnableAuth(),
            .. Users.Append(Root).Select(static user => LogIn(user)),
        ];
        return [.. start.Select(static request => ((string?)null, request)), .. Enumerable.Range(0, count).Select(_ => Next())];
    }

    private (string?, IMessage) Next() => _random.Next(100) switch
    {
        < 28 => (_random.Next(8) == 0 ? Caller() : Root, Management()),
        < 38 => (Caller(), LogIn(Pick(Users), _random.Next(8) == 0 ? "other" : Password)),
        < 44 => (Caller(), NewWatch()), // See PermissionCases for watches without an end.
        < 50 => (Caller(), Put(Key(), Lease(), prevKv: _random.Next(3) == 0)),
        < 52 => (Caller(), GrantLease(Lease())),
        < 55 => (Caller(), new LeaseKeepAliveRequest { ID = Lease() }),
        < 58 => (Caller(), new LeaseTimeToLiveRequest { ID = Lease(), Keys = _random.Next(4) > 0 }),
        < 66 => (Caller(), Nest(Nest(_random.Next(2) == 0 ? Put(Key(), Lease() - 1, _random.Next(2) == 0) : Get(Key())))),
        < 74 => Recipe(Key()),
        _ => (Caller(), _requests.Next()),
    };

    /// <summary>Each name has one lease, so no call waits.</summary>
    private (string?, IMessage) Recipe(string name)
    {
        var leader = Leadership(name, lease: 1 + (name[0] % 3), revision: _random.Next(2) * _random.Next(40));
        return _random.Next(7) switch
        {
            < 2 => (Caller(), LockOf(name, leader.Lease)),
            2 => (Caller(), new UnlockRequest { Key = leader.Key }),
            3 => (Root, Campaign(name, leader.Lease, Key())), // See PermissionCases for a candidate who may not read.
            4 => (Caller(), new ProclaimRequest { Leader = leader, Value = Text(Key()) }),
            5 => (Caller(), new ResignRequest { Leader = leader }),
            _ => (Caller(), new LeaderRequest { Name = leader.Name }),
        };
    }

    private IMessage Management() => _random.Next(60) switch
    {
        < 16 => NewGrant(),
        < 22 => RevocationOf(Pick(_grants)),
        < 31 => GrantRole(Pick(Users), _random.Next(20) == 0 ? Root : Pick(Roles)),
        < 35 => new AuthUserRevokeRoleRequest { Name = Pick(Users), Role = Pick([Root, Root, .. Roles]) },
        < 39 => AddUser(Pick(Users)),
        < 43 => AddRole(Pick(Roles)),
        43 => new AuthUserDeleteRequest { Name = Pick(Users) },
        44 => new AuthRoleDeleteRequest { Role = Pick(Roles) },
        45 => new AuthUserChangePasswordRequest { Name = Pick(Users), Password = Pick([Password, Password, "other"]) },
        46 => new AuthDisableRequest(),
        < 52 => new AuthEnableRequest(),
        < 54 => new AuthUserGetRequest { Name = Pick(Users) },
        < 58 => new AuthRoleGetRequest { Role = Pick(Roles) },
        58 => new AuthUserListRequest(),
        _ => new AuthRoleListRequest(),
    };

    private AuthRoleGrantPermissionRequest NewGrant()
    {
        _grants.Add(Grant(Pick(Roles), Pick([Read, Write, ReadWrite]), Key(), End()));
        return _grants[^1];
    }

    private static AuthRoleRevokePermissionRequest RevocationOf(AuthRoleGrantPermissionRequest grant) =>
        new() { Role = grant.Name, Key = grant.Perm.Key, RangeEnd = grant.Perm.RangeEnd };

    private WatchRequest NewWatch() => Key() is var key && _random.Next(2) == 0 ? WatchOf(key) : WatchOf(key, $"{Pick([key, "h"])}x");

    private IMessage Nest(IMessage request) => _random.Next(3) switch { 0 => Then(request), 1 => Else(request), _ => request };

    private string? Caller() => _random.Next(12) switch { 0 => null, 1 => Root, _ => Pick(Users) };

    private long Lease() => 1 + _random.Next(3);

    private string Key() => $"{(char)('a' + _random.Next(8))}";

    private string End() => _random.Next(6) switch
    {
        0 => "\0",
        1 or 2 => Key(),
        3 => $"{Key()}x",
        _ => "",
    };

    private T Pick<T>(IReadOnlyList<T> items) => items[_random.Next(items.Count)];
}
