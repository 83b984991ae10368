using System.Text;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.TestKit;
using Netcd.Wire;

namespace Netcd.Mvcc.Tests.Auth;

/// <summary>What depends on how etcd orders the permissions of a role, in its list and in its tree.</summary>
public sealed class PermissionOrderTests
{
    /// <summary>The sum is that of Go 1.26's <c>sort.Sort</c> on the same draws.</summary>
    [Fact]
    public void Each_grant_leaves_the_order_of_Go() => Assert.Equal(
        2869790262u,
        DrawRoles(count: 300, ApplyRules.SortsLikeGo).SelectMany(static role => role.Permissions)
            .Aggregate(0u, static (sum, next) => unchecked((sum * 31) + next.Keys.End.Span[1])));

    [Fact]
    public void An_entry_of_an_earlier_netcd_keeps_the_order_of_the_grants() => Assert.All(
        DrawRoles(count: 5, ApplyRules.None),
        static role => Assert.Equal(
            role.Permissions.OrderBy(static one => (one.Keys.Key.Span[0], one.Keys.End.Span[1])), role.Permissions));

    [Theory]
    [InlineData("", 12, null, false)] // The first of its start is replaced.
    [InlineData("b", 12, null, true)] // The second would stay beside the new one.
    [InlineData("", 13, null, false)]
    [InlineData("", 13, "3.5.30", true)] // An etcd may have the other first.
    [InlineData("", 7, "3.5.7", true)]
    [InlineData("c", 13, null, false)] // A new range.
    public void Lowering_a_permission_must_take_effect_on_every_member(string end, int count, string? etcd, bool revokesFirst)
    {
        KeyRange[] ranges = [Range("a", ""), Range("a", "b"), .. Enumerable.Repeat(Range("x", ""), count - 2)];
        var role = new V3Role("r", [.. ranges.Select(static keys => new V3Permission(V3PermissionType.ReadWrite, keys))]);

        var read = new V3Permission(V3PermissionType.Read, Range("a", end));
        Assert.Equal(revokesFirst, role.MustRevokeBefore(read, etcd is null ? null : new(etcd)));
        Assert.False(role.MustRevokeBefore(read with { Type = V3PermissionType.ReadWrite }, etcd: null));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("3.4.23")]
    [InlineData("3.5.30")]
    public void Read_and_write_on_a_prefix_beside_its_key_replace_each_other(string? etcd)
    {
        var (read, write) = (new V3Permission(V3PermissionType.Read, Range("a", "b")), V3PermissionType.Write);
        var role = new V3Role("r", [new(V3PermissionType.Read, Range("a", "")), read with { Type = write }]);

        Assert.True(role.MustRevokeBefore(read, etcd is null ? null : new(etcd)));
        Assert.False(role.MustRevokeBefore(read with { Type = write }, etcd is null ? null : new(etcd)));
    }

    [Theory]
    [InlineData("c", null)]
    [InlineData("a", V3Error.PermissionDenied)]
    public void An_inverted_range_is_proposed_only_if_no_permission_lies_within_it(string end, V3Error? error)
    {
        var store = new AuthStore();
        store.Grant(V3PermissionType.Write, Range("b", ""));
        store.Grant(V3PermissionType.Write, Range("d", "z"));
        var txn = new TxnRequest([], [new DeleteRangeRequest(Range("e", end), WithPrevious: false)], []);
        var auth = store.Store.Auth;

        Assert.Equal(error, new V3Authorizer(auth, store.Store.Leases, new("u", auth.Revision)).CheckInvertedRanges(txn));
        Assert.Null(store.Apply("u", txn)); // An entry of an earlier netcd.
    }

    [Fact]
    public void The_digest_of_a_role_depends_on_its_rights_and_not_on_their_order()
    {
        var key = new V3Permission(V3PermissionType.Read, Range("a", ""));
        var prefix = new V3Permission(V3PermissionType.Read, Range("a", "b"));

        Assert.Equal(16768538691792815212UL, DigestOf(key, prefix)); // Other releases compare it with theirs.
        Assert.Equal(DigestOf(key, prefix), DigestOf(prefix, key, prefix));
        Assert.NotEqual(DigestOf(key, prefix), DigestOf(key, prefix with { Type = V3PermissionType.ReadWrite }));

        static ulong DigestOf(params V3Permission[] permissions) => V3AuthState.Empty
            .WithUser("u", new V3User("u", PasswordHash: $"{permissions.Length}", ["r"], NoPassword: false))
            .WithRole("r", new V3Role("r", [.. permissions])).Digest;
    }

    [Theory]
    [InlineData(default(ApplyRules))]
    [InlineData(ApplyRules.SortsLikeGo)]
    public void Grants_and_revocations_leave_the_digest_and_the_size_that_the_whole_role_has(ApplyRules rules)
    {
        var random = new SeededRandom(seed: 1);
        var state = V3AuthState.Empty.WithRole("r", new V3Role("r", Permissions: []));
        for (var step = 0; step < 2000; step++)
        {
            var kind = random.Below(4) == 0 ? EntryKind.RoleRevokePermission : EntryKind.RoleGrantPermission;
            var keys = Range($"{(char)('a' + random.Below(8))}", $"z{random.Below(4)}");
            var change = new V3AuthChange(kind) { Role = "r", Permission = new((V3PermissionType)random.Below(3), keys) };

            state = V3AuthTransition.Of(state, change, static _ => "", rules).State;

            var loaded = V3AuthState.Empty.WithRole("r", state.Roles["r"]);
            Assert.Equal((loaded.Digest, loaded.SizeBytes), (state.Digest, state.SizeBytes));
        }
    }

    private static KeyRange Range(string key, string end) => new(Encoding.ASCII.GetBytes(key), Encoding.ASCII.GetBytes(end));

    /// <summary>Returns each role after each of 60 grants. The end of a range has the number of its grant.</summary>
    private static IEnumerable<V3Role> DrawRoles(int count, ApplyRules rules)
    {
        var random = new SeededRandom(seed: 1);
        for (var role = 0; role < count; role++)
        {
            var state = V3AuthState.Empty.WithRole("r", new V3Role("r", Permissions: []));
            for (var grant = 0; grant < 60; grant++)
            {
                var keys = Range($"{(char)random.Below(1 + random.Below(2 + (role % 20)))}", $"z{(char)grant}");
                var change = new V3AuthChange(EntryKind.RoleGrantPermission) { Role = "r", Permission = new(V3PermissionType.Read, keys) };
                state = V3AuthTransition.Of(state, change, static _ => "", rules).State;
                yield return state.Roles["r"];
            }
        }
    }
}
