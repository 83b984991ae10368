using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Wire;

namespace Netcd.Mvcc.Tests.Auth;

/// <summary>Tests the permissions that are checked when an entry is applied.</summary>
public sealed class PermissionTests
{
    private const long Lease = 7;

    private readonly AuthStore _auth = new();

    /// <summary>etcd applies this entry, so every member must.</summary>
    [Fact]
    public void A_hash_whose_base64_has_spare_bits_set_is_accepted() =>
        Assert.Null(_auth.Apply("root", new V3Command.AuthChange(new(EntryKind.UserAdd) { User = "v", HashedPassword = "aGFzaB==" })));

    /// <summary>The model lists keys: each bound, the key after it, and one beyond all bounds.</summary>
    [Fact]
    public void A_range_is_allowed_exactly_if_each_of_its_keys_is()
    {
        string[] bounds = ["a", "a\0", "aa", "b", "b\0", "c", "d", "e"];
        byte[][] keys = [.. bounds.SelectMany(static bound => (string[])[bound, $"{bound}\0"]).Append("z").Select(Text.Bytes)];
        KeyRange[] ranges =
        [
            .. bounds.SelectMany((from, i) => bounds.Skip(i + 1).Append("").Append("\0").Select(to => Text.Range(from, to))),
        ];
        for (var seed = 0; seed < 300; seed++)
        {
            var (random, auth) = (new Random(seed), new AuthStore());
            var granted = random.GetItems(ranges, random.Next(5));
            Array.ForEach(granted, range => auth.Grant(V3PermissionType.Write, range));
            foreach (var range in ranges)
            {
                var isAllowed = keys.All(key => !range.Contains(key) || granted.Any(permission => permission.Contains(key)));
                Assert.Equal((seed, isAllowed), (seed, auth.Apply("u", new DeleteRangeRequest(range, WithPrevious: false)) is null));
            }
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("z")]
    [InlineData("\0")]
    public void A_stored_permission_with_an_empty_key_allows_nothing(string end)
    {
        var grant = new V3AuthChange(EntryKind.RoleGrantPermission)
        {
            Role = "r",
            Permission = new(V3PermissionType.ReadWrite, Text.Range("", end)),
        };
        var root = new V3Identity("root", _auth.Store.Auth.Revision);
        Assert.IsType<V3Result.Done>(new MvccCommandApplier(_auth.Store, leaseTtlSecondsMin: 2)
            .Apply(new V3Command.AuthChange(grant) { Caller = root }, hasWaiter: true, ApplyRules.StoresInvalidPermissions));

        Assert.Equal(V3Error.PermissionDenied, _auth.Apply("u", Text.Put("a", "1")));
        Assert.Equal(V3Error.PermissionDenied, _auth.Apply("u", new RangeRequest(Text.Range("\0", "b"))));

        var replayed = new MvccCommandApplier(_auth.Store, leaseTtlSecondsMin: 2).Apply(
            new V3Command.Keys(Text.Put("a", "1")) { Caller = new("u", _auth.Store.Auth.Revision) },
            hasWaiter: true,
            ApplyRules.HonorsEmptyKeys);
        Assert.Equal(end != "", replayed is V3Result.Put); // What netcd 0.1.0 has applied stays applied.
    }

    [Fact]
    public void A_previous_value_needs_read_permission_also_in_a_nested_branch_that_is_not_taken()
    {
        _auth.Grant(V3PermissionType.Write, Text.Range("a"));

        Assert.Null(_auth.Apply("u", InUntakenBranch(Text.Put("a", "1"))));
        Assert.All(
            (MvccRequest[])[Text.Put("a", "1") with { WithPrevious = true }, Text.Delete("a"), Text.Put("b", "1")],
            request => Assert.Equal(
                (V3Error.PermissionDenied, V3Error.PermissionDenied),
                (_auth.Apply("u", request), _auth.Apply("u", InUntakenBranch(request)))));
    }

    [Fact]
    public void Attaching_to_a_lease_or_revoking_it_needs_write_permission_on_all_its_keys()
    {
        _auth.Grant(V3PermissionType.Write, Text.Range("a", "c"));
        _auth.Grant(V3PermissionType.Write, Text.Range("x", "\0"));
        _auth.Apply("u", new V3Command.Grant(Lease, TtlSeconds: 10));
        Assert.All((string[])["a", "b", "c", "y"], key => Assert.Null(_auth.Apply("root", Text.Put(key, "1", Lease))));

        Assert.Equal(V3Error.PermissionDenied, _auth.Apply("u", Text.Put("a", "2", Lease)));
        Assert.Equal(V3Error.PermissionDenied, _auth.Apply("u", InUntakenBranch(Text.Put("a", "2", Lease))));
        Assert.Equal(V3Error.PermissionDenied, _auth.Apply("u", new V3Command.Revocation(Lease)));

        _auth.Apply("root", Text.Delete("c"));
        Assert.Null(_auth.Apply("u", Text.Put("a", "2", Lease)));
        Assert.Null(_auth.Apply("u", new V3Command.Revocation(Lease)));
    }

    [Fact]
    public void An_entry_without_a_user_or_from_before_a_change_of_roles_is_rejected_but_an_expiry_is_not()
    {
        var before = new V3Identity("root", _auth.Store.Auth.Revision);
        _auth.Apply("root", new V3Command.Grant(Lease, TtlSeconds: 10));
        _auth.Apply("root", Text.Put("a", "1", Lease));
        _auth.Change(new(EntryKind.RoleAdd) { Role = "other" });

        Assert.Equal(V3Error.AuthRevisionOld, _auth.Apply(before, new V3Command.Keys(Text.Put("a", "2"))));
        Assert.Equal(V3Error.UserNameEmpty, _auth.Apply(default(V3Identity), new V3Command.Keys(Text.Put("a", "2"))));
        Assert.Equal(V3Error.PermissionDenied, _auth.Apply("u", new V3Command.AuthChange(new(EntryKind.AuthDisable))));
        Assert.Equal(2, _auth.Store.CurrentRevision);
        Assert.Null(_auth.Apply(V3Identity.Leader, new V3Command.Revocation(Lease)));
        Assert.Equal(3, _auth.Store.CurrentRevision);
    }

    private static TxnRequest InUntakenBranch(MvccRequest request) => new([], [], [new TxnRequest([], [], [request])]);
}
