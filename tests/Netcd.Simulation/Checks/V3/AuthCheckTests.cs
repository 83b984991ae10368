using System.Text;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Wire;

namespace Netcd.Simulation.Checks.V3;

/// <summary>Runs the auth checks on a log in which <c>u</c> may write the key <c>k</c> at indexes 7 and 8 only.</summary>
public sealed class AuthCheckTests
{
    private static readonly KeyAccess[] Write = [new("k", End: "", IsWrite: true)];

    private readonly AuthChecks _checks = new();

    public AuthCheckTests()
    {
        var permission = new V3Permission(V3PermissionType.Write, KeyRange.Of("k"u8.ToArray()));
        Commit(new(EntryKind.UserAdd) { User = "root" });
        Commit(new(EntryKind.UserGrantRole) { User = "root", Role = "root" });
        Commit(new(EntryKind.AuthEnable));
        Commit(new(EntryKind.UserAdd) { User = "u" });
        Commit(new(EntryKind.RoleAdd) { Role = "r" });
        Commit(new(EntryKind.UserGrantRole) { User = "u", Role = "r" });
        Commit(new(EntryKind.RoleGrantPermission) { Role = "r", Permission = permission });
        CommitPut("early");
        Commit(new(EntryKind.RoleDelete) { Role = "r" });
        CommitPut("late");
    }

    [Fact]
    public void A_success_after_the_revocation_is_detected()
    {
        _checks.OnResponse("u", Write, isAllowed: true, since: 8);

        AssertViolation(Rule.PermissionsHold, () => _checks.OnResponse("u", Write, isAllowed: true, since: 9));
    }

    [Fact]
    public void A_value_stored_after_the_revocation_is_detected()
    {
        _checks.AtEnd([new("k", "early", Created: 2, Modified: 2, Version: 1, Lease: 0)]);

        AssertViolation(Rule.PermissionsHold, () => _checks.AtEnd([new("k", "late", Created: 2, Modified: 3, Version: 2, Lease: 0)]));
    }

    [Fact]
    public void A_member_that_lost_its_users_is_detected()
    {
        _checks.OnState("n0", applied: 0, V3AuthState.Empty);

        AssertViolation(Rule.EqualAuthStates, () => _checks.OnState("n0", applied: 1, V3AuthState.Empty));
    }

    private static void AssertViolation(Rule rule, Action check) =>
        Assert.Equal(rule, Assert.Throws<SimulationFailedException>(check).Rule);

    private void Commit(V3AuthChange change) => _checks.OnCommitted(new V3Command.AuthChange(change) { Caller = new("root", 1) });

    private void CommitPut(string value)
    {
        _checks.OnWrite(value, "u", Write);
        _checks.OnCommitted(new V3Command.Keys(new PutRequest { Key = "k"u8.ToArray(), Value = Encoding.UTF8.GetBytes(value) }));
    }
}
