using System.Buffers;
using System.Text;
using Netcd.Mvcc.Auth;
using Netcd.Raft;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;
using Netcd.Server.Cluster;
using Netcd.Server.Entries;
using Netcd.Store.V2;
using Netcd.Wire;
using static Netcd.TestKit.Fuzzing.ProtoMutation;

namespace Netcd.Server.Tests.Fuzzing;

/// <summary>Generates the data of well-formed log entries of every kind.</summary>
internal static class ValidEntries
{
    public static byte[] V3Body(EntryKind field, Random random, long revision) => field switch
    {
        EntryKind.Range => [.. Keys(random), .. Number(3, 5), .. Number(4, 0), .. Number(5, 2), .. Number(6, 4), .. Number(10, 1)],
        EntryKind.Put => [.. Key(1, random), .. Bytes(2, "value"u8), .. Number(3, (ulong)random.Next(2)), .. Number(4, 1)],
        EntryKind.DeleteRange => [.. Keys(random), .. Number(3, 1)],
        EntryKind.Txn => Txn(random, depth: 2),
        EntryKind.Compaction => Number(1, (ulong)(revision - random.Next(3))),
        EntryKind.LeaseGrant => [.. Number(1, 60), .. Number(2, (ulong)random.Next(1, 3))],
        EntryKind.LeaseRevoke => Number(1, (ulong)random.Next(1, 6)),
        EntryKind.Alarm => [.. Number(1, random.Next(20) == 0 ? 1UL : 2), .. Number(2, 9), .. Number(3, 1)],
        EntryKind.LeaseCheckpoint => Bytes(1, [.. Number(1, 1), .. Number(2, 30)]),
        EntryKind.AuthEnable or EntryKind.AuthDisable => [],
        EntryKind.Authenticate => new TokenRecord($"{random.Next(4):X64}", "root", "AB", revision, revision + 9).EncodeEntry("letters"),
        EntryKind.UserAdd => [.. Name(1, random), .. Bytes(3, Number(1, (ulong)random.Next(2))), .. Bytes(4, "aGFzaA=="u8)],
        EntryKind.UserChangePassword => [.. Name(1, random), .. Bytes(3, "bmV3"u8)],
        EntryKind.UserDelete or EntryKind.RoleAdd or EntryKind.RoleDelete => Name(1, random),
        EntryKind.UserGrantRole or EntryKind.UserRevokeRole => [.. Name(1, random), .. Name(2, random)],
        EntryKind.RoleGrantPermission =>
            [.. Name(1, random), .. Bytes(2, [.. Number(1, (ulong)random.Next(3)), .. Key(2, random), .. Bytes(3, [0])])],
        EntryKind.RoleRevokePermission => [.. Name(1, random), .. Key(2, random), .. Bytes(3, [0])],
        _ => throw new ArgumentOutOfRangeException(nameof(field), field, "Add a body for it."),
    };

    public static byte[] V2(Random random, MemberId peer)
    {
        var put = new V2Command { RequestId = 1, Method = V2Method.Put, Path = KeyPath.Parse($"/1/d/k{random.Next(3)}"), Value = [1] };
        V2Command[] commands =
        [
            put,
            put with { ExpirationNs = 5, PrevExist = true, Refresh = true },
            put with { PrevValue = [1], PrevIndex = 9 },
            put with { Directory = true, ExpirationNs = long.MaxValue, PrevExist = false },
            put with { Method = V2Method.Post },
            put with { Method = V2Method.Delete, Directory = true, Recursive = true },
            put with { Method = V2Method.Sync, TimeNs = 9 },
            put with { Method = V2Method.QuorumGet },
            put with { Path = ClusterKeys.Attributes(peer), Value = MemberJson.WriteAttributes("b", ["http://b:2379"]) },
            put with { Path = ClusterKeys.Version, Value = "3.4.0"u8.ToArray() },
        ];
        return V2CommandCodec.Encode(commands[random.Next(commands.Length)]);
    }

    public static byte[] ConfChange(Random random)
    {
        var id = random.Next(1, 9);
        var output = new ArrayBufferWriter<byte>();
        ConfChangeCodec.Encode(output, new ConfChange
        {
            Type = random.GetItems(Enum.GetValues<ConfChangeType>(), 1)[0],
            Member = new MemberId((ulong)id),
            Context = Encoding.UTF8.GetBytes($$"""{"id":{{id}},"peerURLs":["http://n{{id}}:2380"],"isLearner":true,"name":"n"}"""),
        });
        return output.WrittenSpan.ToArray();
    }

    private static byte[] Name(int number, Random random) => Bytes(number, random.Next(3) > 0 ? "root"u8 : "app"u8);

    private static byte[] Key(int number, Random random) => Bytes(number, [(byte)'k', (byte)random.Next(8)]);

    private static byte[] Keys(Random random) => [.. Key(1, random), .. random.Next(2) == 0 ? Key(2, random) : []];

    private static byte[] Txn(Random random, int depth) =>
    [
        .. Bytes(1, [.. Number(1, (ulong)random.Next(4)), .. Number(2, (ulong)random.Next(5)), .. Key(3, random), .. Number(4, 1)]),
        .. Bytes(2, Operation(random, depth)), .. Bytes(2, Operation(random, depth)), .. Bytes(3, Operation(random, depth)),
    ];

    private static byte[] Operation(Random random, int depth) => random.Next(1, depth > 0 ? 5 : 4) switch
    {
        4 => Bytes(4, Txn(random, depth - 1)),
        var number => Bytes(number, V3Body(EntryKind.Range + number - 1, random, revision: 0)),
    };
}
