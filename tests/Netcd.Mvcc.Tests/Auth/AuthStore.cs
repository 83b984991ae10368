using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Wire;

namespace Netcd.Mvcc.Tests.Auth;

/// <summary>A store with authentication on: root, and a user <c>u</c> with the empty role <c>r</c>.</summary>
internal sealed class AuthStore
{
    private readonly MvccCommandApplier _applier;

    public AuthStore()
    {
        _applier = new MvccCommandApplier(Store, leaseTtlSecondsMin: 2);
        Change(new(EntryKind.UserAdd) { User = "root", HashedPassword = "aGFzaA==" });
        Change(new(EntryKind.UserGrantRole) { User = "root", Role = "root" });
        Change(new(EntryKind.UserAdd) { User = "u", NoPassword = true });
        Change(new(EntryKind.RoleAdd) { Role = "r" });
        Change(new(EntryKind.UserGrantRole) { User = "u", Role = "r" });
        Change(new(EntryKind.AuthEnable));
    }

    public MvccStore Store { get; } = new();

    public void Grant(V3PermissionType type, KeyRange keys) =>
        Change(new(EntryKind.RoleGrantPermission) { Role = "r", Permission = new(type, keys) });

    public void Change(V3AuthChange change) => Assert.Null(Apply("root", new V3Command.AuthChange(change)));

    public V3Error? Apply(string user, MvccRequest request) => Apply(user, new V3Command.Keys(request));

    public V3Error? Apply(string user, V3Command command) => Apply(new V3Identity(user, Store.Auth.Revision), command);

    public V3Error? Apply(V3Identity caller, V3Command command) =>
        (_applier.Apply(command with { Caller = caller }) as V3Result.Rejected)?.Error;
}
