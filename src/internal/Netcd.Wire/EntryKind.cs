namespace Netcd.Wire;

/// <summary>The request in a log entry, by its field number in etcd's InternalRaftRequest.</summary>
/// <remarks>An entry from a later version can have a value that is not listed.</remarks>
public enum EntryKind
{
    /// <summary>No request: a new leader's empty entry.</summary>
    None = 0,

    /// <summary>A v2 request, bare or wrapped.</summary>
    V2 = 2,

    // The v3 store.
    Range = 3,
    Put = 4,
    DeleteRange = 5,
    Txn = 6,
    Compaction = 7,
    LeaseGrant = 8,
    LeaseRevoke = 9,
    Alarm = 10,
    LeaseCheckpoint = 11,

    // v3 users and roles.
    AuthEnable = 1000,
    AuthDisable = 1011,
    Authenticate = 1012,
    AuthStatus = 1013,
    UserAdd = 1100,
    UserDelete = 1101,
    UserGet = 1102,
    UserChangePassword = 1103,
    UserGrantRole = 1104,
    UserRevokeRole = 1105,
    UserList = 1106,
    RoleList = 1107,
    RoleAdd = 1200,
    RoleDelete = 1201,
    RoleGet = 1202,
    RoleGrantPermission = 1203,
    RoleRevokePermission = 1204,

    // The cluster, since etcd 3.5.
    ClusterVersionSet = 1300,
    ClusterMemberAttrSet = 1301,
    DowngradeInfoSet = 1302,
    DowngradeVersionTest = 9900,
}
