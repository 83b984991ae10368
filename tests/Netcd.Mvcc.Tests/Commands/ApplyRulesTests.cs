using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Wire;

namespace Netcd.Mvcc.Tests.Commands;

/// <summary>The entries that etcd releases apply differently. The user <c>app</c> may write the key <c>a</c>, and read nothing.</summary>
public sealed class ApplyRulesTests
{
    private static readonly PutRequest Allowed = new() { Key = "a"u8.ToArray() };

    private readonly MvccStore _store = new();
    private readonly MvccCommandApplier _applier;

    public ApplyRulesTests()
    {
        _applier = new MvccCommandApplier(_store, leaseTtlSecondsMin: 2);
        V3AuthChange[] changes =
        [
            new(EntryKind.UserAdd) { User = "root" },
            new(EntryKind.UserGrantRole) { User = "root", Role = "root" },
            new(EntryKind.UserAdd) { User = "app" },
            new(EntryKind.RoleAdd) { Role = "app" },
            new(EntryKind.UserGrantRole) { User = "app", Role = "app" },
            new(EntryKind.RoleGrantPermission) { Role = "app", Permission = new(V3PermissionType.Write, KeyRange.Of(Allowed.Key)) },
            new(EntryKind.AuthEnable),
        ];
        Assert.All(changes, change => Assert.IsType<V3Result.Done>(_applier.Apply(new V3Command.AuthChange(change))));
    }

    [Theory]
    [InlineData("3.4.41", true)]
    [InlineData("3.4.42", false)]
    [InlineData("3.5.27", true)]
    [InlineData("3.5.28", false)]
    [InlineData(null, false)]
    public void A_nested_put_without_permission(string? release, bool isApplied)
    {
        Assert.Equal(isApplied, IsApplied(As("app", Txn(Txn(new PutRequest { Key = "b"u8.ToArray() }))), release));
        Assert.Equal(isApplied ? V3Error.PermissionDenied : null, _applier.WaivedError);
    }

    [Theory]
    [InlineData("3.4.43", true)]
    [InlineData("3.5.29", true)]
    [InlineData("3.5.30", false)]
    public void A_put_with_prev_kv_in_a_transaction_without_the_read_permission(string release, bool isApplied) =>
        Assert.Equal(isApplied, IsApplied(As("app", Txn(Allowed with { WithPrevious = true })), release));

    [Theory]
    [InlineData("3.4.23", true)]
    [InlineData("3.4.25", false)]
    public void A_permission_on_an_empty_range(string release, bool isApplied)
    {
        var empty = new V3Permission(V3PermissionType.Read, new KeyRange("z"u8.ToArray(), "a"u8.ToArray()));
        var grant = new V3Command.AuthChange(new(EntryKind.RoleGrantPermission) { Role = "app", Permission = empty });

        Assert.Equal(isApplied, IsApplied(grant with { Caller = V3Identity.Leader }, release));
    }

    [Theory]
    [InlineData("3.6.4", false, true)]
    [InlineData("3.6.4", true, false)]
    [InlineData("3.7.0", false, false)]
    [InlineData("3.7", false, false)]
    [InlineData(null, false, false)]
    public void A_put_beside_a_range_at_a_future_revision(string? release, bool isNested, bool isApplied)
    {
        var range = new RangeRequest(KeyRange.Of(Allowed.Key)) { Revision = 99 };

        var result = _applier.Apply(As("root", Txn(Allowed, isNested ? Txn(range) : range)), rules: RulesOf(release));

        Assert.Equal(isApplied ? 2 : 1, _store.CurrentRevision);
        Assert.Equal(V3Error.FutureRevision, isApplied ? ((V3Result.Txn)result).RangeError : ((V3Result.Rejected)result).Error);
    }

    [Theory]
    [InlineData("3.5.32", true)]
    [InlineData("3.5.33", false)]
    [InlineData("3.7.0", true)]
    [InlineData("3.7.1", false)]
    public void A_nested_put_under_the_NOSPACE_alarm(string release, bool isApplied)
    {
        _store.ActivateAlarm(new Alarm(1, AlarmKind.NoSpace));

        Assert.Equal(isApplied, IsApplied(As("root", Txn(Txn(Allowed))), release));
    }

    [Theory]
    [InlineData("3.4.26", false)]
    [InlineData("3.4.27", true)]
    public void A_revocation_by_root_at_an_old_auth_revision(string release, bool isApplied)
    {
        _store.Grant(id: 7, ttlSeconds: 60);
        _store.Apply(Allowed with { Lease = 7 });

        Assert.Equal(isApplied, IsApplied(new V3Command.Revocation(7) { Caller = new V3Identity("root", AuthRevision: 1) }, release));
    }

    [Fact]
    public void An_entry_carries_the_rules_of_its_proposer()
    {
        var rules = RulesOf("3.4.23");

        Assert.Equal(rules, V3CommandCodec.Decode(V3CommandCodec.Encode(requestId: 1, EntryKind.Txn, [], caller: default, rules))?.Rules);
    }

    private static TxnRequest Txn(params MvccRequest[] success) => new([], [.. success], []);

    private static ApplyRules RulesOf(string? release) => release is null ? ApplyRules.None : EtcdApplyRules.Of(Version.Parse(release));

    private V3Command.Keys As(string user, MvccRequest request) => new(request) { Caller = new V3Identity(user, _store.Auth.Revision) };

    private bool IsApplied(V3Command command, string? release) =>
        _applier.Apply(command, rules: RulesOf(release)) is not V3Result.Rejected;
}
