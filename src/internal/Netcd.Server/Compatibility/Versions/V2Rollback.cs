using System.Globalization;
using System.Text;
using Netcd.Server.Cluster;
using Netcd.Store.V2;

namespace Netcd.Server.Compatibility.Versions;

/// <summary>The replicated record that v2 is in use, so that no etcd 3.6 or later can be a member (decision 58).</summary>
/// <remarks>
/// The record is a key of the v2 store. Its value is empty, or asks for a new store: the proposer's v2 index, and whether
/// <see cref="ClusterKeys.V2Unused"/> exists.
/// </remarks>
public static class V2Rollback
{
    /// <summary>What an operator must do, as a sentence fragment.</summary>
    public const string HowToOpen =
        "delete all v2 keys, directories, users and roles (netcdctl migrate copies them to v3 first), and wait until every member "
        + "logs that no v2 data is left";

    internal static readonly KeyPath Key = KeySpaces.Cluster.Append("netcd_v2_in_use"u8);

    /// <summary>An entry raises the v2 index by two at most, on average.</summary>
    private const ulong IndexesPerEntry = 2;

    private static readonly KeyPath Users = KeySpaces.Auth.Append("users"u8);
    private static readonly KeyPath Roles = KeySpaces.Auth.Append("roles"u8);

    /// <summary>Whether rollback to etcd is blocked, if the cluster version is 3.6 or later.</summary>
    public static bool IsClosed(V2StoreReader store) => IsRecorded(store) || HasData(store);

    /// <summary>Whether the store has what etcd 3.6 refuses and 3.7 drops: keys, directories, users or roles.</summary>
    public static bool HasData(V2StoreReader store) => store.Peek(KeySpaces.Client) is { ChildCount: > 0 }
        || store.Peek(Users) is { ChildCount: > 0 } || store.Peek(Roles) is { ChildCount: > 0 };

    internal static bool IsRecorded(V2StoreReader store) => store.Peek(Key) is not null;

    /// <summary>Returns the value of a record that gives every member the same store.</summary>
    internal static byte[] RequestAlignment(V2StoreReader store) =>
        Encoding.ASCII.GetBytes($"{store.CurrentIndex} {(store.Peek(ClusterKeys.V2Unused) is null ? 0 : 1)}");

    /// <summary>Replaces a store without data, if a record asks for it. After etcd 3.6, each member's has another index.</summary>
    internal static void Align(V2Store store, ClusterState cluster, byte[] record, ulong entryIndex)
    {
        if (HasData(store) || Encoding.ASCII.GetString(record).Split(' ') is not [var text, var isUnused]
            || !long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var proposerIndex))
        {
            return;
        }

        var aligned = ClusterState.CreateV2Store(cluster.View);
        if (isUnused == "1")
        {
            aligned.Set(ClusterKeys.V2Unused, directory: false, [], Expiration.None, nowNs: 0);
        }

        store.Rebase(aligned.SkipIndexes(Math.Max((ulong)proposerIndex, IndexesPerEntry * entryIndex)));
    }
}
