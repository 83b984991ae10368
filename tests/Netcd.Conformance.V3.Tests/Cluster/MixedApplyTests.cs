using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Tests.Guarantees;
using Netcd.Conformance.V3.Tests.Users;
using Netcd.TestKit;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Fuzzing;
using Netcd.TestKit.Processes;
using static Netcd.Conformance.V3.Tests.Users.AuthRequests;

namespace Netcd.Conformance.V3.Tests.Cluster;

/// <summary>Sends drawn requests of users with large roles through both members of a mixed cluster, and compares what they have.</summary>
public sealed class MixedApplyTests
{
    private static readonly string[] Names = ["u", "v"];

    [Fact]
    public Task Netcd_and_etcd_35_apply_each_entry_alike() => RunAsync(ServerProgram.Etcd35, seed: 1, rounds: 2);

    [Fact]
    [Trait("Tier", "Release")]
    public Task They_do_so_with_new_requests() => RunAsync(ServerProgram.Etcd35, FuzzSeed.Value, rounds: 20);

    /// <summary>The seed is fixed: this etcd's Go sorts otherwise if a third of a role's permissions start at one key.</summary>
    [Fact]
    [Trait("Tier", "Release")]
    public Task Netcd_and_etcd_34_apply_each_entry_alike() => RunAsync(ServerProgram.Etcd, seed: 1, rounds: 8);

    private static async Task RunAsync(ServerProgram program, int seed, int rounds)
    {
        using var cluster = await ProcessCluster.StartAsync(
            new() { Programs = [V3Caller.Netcd, program], ExtraFlags = ["--bcrypt-cost=4"] });
        using var netcd = new V3Caller(cluster.Members[0].Running, ownsServer: false);
        using var etcd = new V3Caller(cluster.Members[1].Running, ownsServer: false);
        await netcd.RequireAllAsync(user: null, [.. Names.SelectMany(static name => UserWith(name, Read, "l", "m")), .. EnableAuth()]);
        IMessage[] logins = [.. Names.Append(Root).Select(static name => LogIn(name))];
        await netcd.RequireAllAsync(user: null, logins);
        await etcd.RequireAllAsync(user: null, logins);
        var random = new SeededRandom((ulong)seed);
        var draw = new DrawnRequests(random);
        for (var round = 0; round < rounds; round++)
        {
            var name = Names[round % 2]; // Its role begins anew, and grows to about forty permissions.
            await etcd.RequireAllAsync(Root, new AuthRoleDeleteRequest { Role = name }, AddRole(name), GrantRole(name, name));
            for (var step = 0; step < 200; step++)
            {
                var (user, request) = Next(random, draw);
                var reply = await (random.OneIn(2) || IsRisky(request) ? netcd : etcd).CallAsync(V3Transport.Grpc, user, request);
                draw.Revision = (reply.Response as PutResponse)?.Header.Revision ?? draw.Revision;
            }

            var (expected, actual) = (await DescribeAsync(etcd), await DescribeAsync(netcd));
            Assert.True(expected == actual, $"Seed {seed}, round {round}\netcd  {expected}\nnetcd {actual}");
        }

        Assert.InRange(draw.Revision, 10 * rounds, long.MaxValue);

        // etcd now heeds no alarm, although one is left.
        foreach (var (action, type) in ((int, AlarmType)[])[(1, AlarmType.Nospace), (1, AlarmType.Corrupt), (2, AlarmType.Corrupt)])
        {
            await netcd.RequireAsync(
                Root, new AlarmRequest { Action = (AlarmRequest.Types.AlarmAction)action, Alarm = type, MemberID = 1 });
        }

        Assert.NotNull((await netcd.CallAsync(V3Transport.Grpc, Root, Put("a"))).Error);
        Assert.Equal(await DescribeAsync(etcd), await DescribeAsync(netcd));
    }

    /// <summary>Each lock and election has one lease, so no call waits.</summary>
    private static (string User, IMessage Request) Next(SeededRandom random, DrawnRequests draw)
    {
        var lease = 1 + random.Below(4);
        var user = random.Pick([Root, .. Names, .. Names]);
        return random.Below(40) switch
        {
            < 12 => (Root, draw.Next<AuthRoleGrantPermissionRequest>()),
            12 => (Root, draw.Next<AuthRoleRevokePermissionRequest>()),
            13 => (user, random.OneIn(2) ? LockOf($"l{lease}", lease) : Campaign($"l{lease}", lease, user)),
            14 => (user, random.OneIn(2) ? draw.Next<UnlockRequest>() : draw.Next<ResignRequest>()),
            _ => (user, draw.NextForKeys()),
        };
    }

    /// <summary>Whether it may be one of the requests that only netcd keeps out of the log.</summary>
    private static bool IsRisky(IMessage request) => request switch
    {
        AuthRoleGrantPermissionRequest grant => grant.Perm is null || IsEmpty(grant.Perm.Key, grant.Perm.RangeEnd),
        TxnRequest txn => txn.Compare.Any(static one => IsEmpty(one.Key, one.RangeEnd)) || txn.Success.Concat(txn.Failure).Any(IsRisky),
        RequestOp { RequestTxn: { } nested } => IsRisky(nested),
        RequestOp { RequestRange: { } range } => range.Revision != 0 || IsEmpty(range.Key, range.RangeEnd),
        RequestOp { RequestDeleteRange: { } delete } => IsEmpty(delete.Key, delete.RangeEnd),
        RequestOp { RequestPut: { } put } => put.IgnoreValue || put.IgnoreLease,
        _ => false,
    };

    private static bool IsEmpty(ByteString key, ByteString end) =>
        key.IsEmpty || (end is not ([] or [0]) && end.Span.SequenceCompareTo(key.Span) <= 0);

    private static async Task<string> DescribeAsync(V3Caller member)
    {
        var text = "";
        foreach (var name in Names)
        {
            text += $"{((AuthRoleGetResponse)await member.RequireAsync(Root, new AuthRoleGetRequest { Role = name })).Perm}";
        }

        var hash = (HashKVResponse)await member.RequireAsync(Root, new HashKVRequest());
        return $"hash {hash.Hash} of {hash.CompactRevision} to {hash.Header.Revision}, roles {text}";
    }
}
