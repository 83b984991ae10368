using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Wire;

namespace Netcd.Server.Compatibility.Applying;

/// <summary>Decides which v3 entries create data, and so must not be skipped or left out of a backup.</summary>
/// <remarks>
/// Many v3 entries appear even if no client uses that API: etcd compacts on its own, and listing alarms goes through the log. If no v3
/// data was ever written, they are no-ops, as are deletes and updates of data that does not exist.
/// </remarks>
public static class UnservedV3Request
{
    /// <summary>Why a member without v3 data stops at <see cref="CreatesNetcdUsers"/>, and what to do.</summary>
    public const string UsersNotKeptError =
        "it creates a v3 user or role, which every member must enforce; start this member without --allow-v3-keys";

    /// <summary>Why a member with the inactive users of an etcd stops at <see cref="CreatesUsers"/>, and what to do.</summary>
    public const string InactiveUsersError =
        $"it writes {Users} by a request of the v3 API, and db holds those of an etcd, which an early netcd release has "
        + "ignored; run etcd once on this directory and then netcd again or, if nobody needs v3 keys here, start with --allow-v3-keys";

    private const string Key = "a key";
    private const string Lease = "a lease";
    private const string Users = "users or roles";

    /// <summary>Names what an entry creates, for a message; null if it changes nothing in a store without v3 data.</summary>
    public static string? FindWrite(EntryEnvelope entry) => entry.Kind switch
    {
        var kind when !Enum.IsDefined(kind) => $"what only a later version of etcd knows (field {(int)kind})",
        _ => FindWrite(V3CommandCodec.Decode(entry)),
    };

    /// <summary>Whether an entry may create a key, a lease, a user, a role or an alarm.</summary>
    public static bool CreatesStoreData(EntryEnvelope entry) => V3CommandCodec.Decode(entry) is { } command
        && (command is V3Command.AlarmCommand { Action: AlarmAction.Activate } || FindWrite(command) is not null);

    /// <summary>Whether a netcd has created a user or a role with this entry. A member that skipped it would not enforce them.</summary>
    public static bool CreatesNetcdUsers(EntryEnvelope entry) =>
        CreatesUsers(entry) && V3CommandCodec.Decode(entry) is V3Command.AuthChange { Change.IsFromNetcd: true };

    /// <summary>Whether an entry may create a user or a role.</summary>
    public static bool CreatesUsers(EntryEnvelope entry) => entry.Kind is EntryKind.UserAdd or EntryKind.RoleAdd;

    /// <summary>Explains why such a request stops the member and what to do, as a sentence fragment.</summary>
    public static string DescribeError(string written) =>
        $"it writes {written} by a request of the v3 API, which " + (written is Key or Lease or Users
            ? "the 2.3 dialect does not have; start with --dialect=3.4 to apply it, or with --allow-v3-keys to skip it"
            : "netcd does not serve yet; replace this member with an etcd or, if nobody needs v3 keys there, start with --allow-v3-keys "
                + "to skip it");

    private static string? FindWrite(V3Command? command) => command switch
    {
        V3Command.Keys keys when MayPut(keys.Request) => Key,
        V3Command.Grant => Lease,
        V3Command.AuthChange { Change.Kind: EntryKind.UserAdd or EntryKind.RoleAdd } => Users, // Without one, all other changes fail.
        _ => null,
    };

    /// <summary>Searches both branches of nested transactions. The decoder limits their depth.</summary>
    private static bool MayPut(MvccRequest request) =>
        request is PutRequest || (request is TxnRequest txn && (txn.Success.Any(MayPut) || txn.Failure.Any(MayPut)));
}
