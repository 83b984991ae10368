using System.Collections.Immutable;
using System.Text;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Entries;
using Netcd.Store.V2;

namespace Netcd.Server.Tests.Backup.Indexing;

/// <summary>Draws the writes of a cluster, what happens to its backup's writer, and questions about its past.</summary>
/// <param name="backup">Gets the writes.</param>
/// <param name="random">The source of all choices.</param>
/// <param name="isLarge">Whether keys and values are so long that tables have several pages, and bases several parts.</param>
internal sealed class DrawnHistory(WrittenBackup backup, Random random, bool isLarge)
{
    private const int Keys = 24;
    private const int Leases = 3;

    public void Write(int steps)
    {
        var hasFaults = random.Next(3) > 0;
        backup.SegmentsPerDigest = 1 + random.Next(isLarge ? 4 : 2);
        for (var step = 0; step < steps; step++)
        {
            backup.NowMs += random.Next(1500);
            ApplyEntry();
            switch (random.Next(200))
            {
                case < 70:
                    backup.AddSegment();
                    break;
                case < 73:
                    backup.AddBase(packsParts: random.Next(2) == 0);
                    break;
                case < 76:
                    backup.ChangeWriter(unseen: random.Next(3));
                    break;
                case < 77 when hasFaults:
                    backup.ChangeChain();
                    break;
                case < 78 when hasFaults:
                    backup.Clock++;
                    backup.NowMs += random.Next(-20_000, 5000);
                    break;
                case < 80 when hasFaults:
                    backup.Record = static entry => entry with { Point = entry.Point with { Revision = 0, V2Index = 0 } };
                    break;
                case < 83 when hasFaults:
                    backup.Record = static entry => entry with { EarliestMs = entry.Point.TimeMs - 5000 };
                    break;
                case < 130:
                    backup.Record = static entry => entry;
                    break;
            }
        }

        backup.Record = static entry => entry;
        backup.Apply(data: default);
        backup.AddSegment();
    }

    public PointInTime DrawPoint()
    {
        var near = backup.Entries[random.Next(backup.Entries.Count)].Point;
        return random.Next(10) switch
        {
            0 => new(),
            1 => new() { V2Index = near.V2Index + (ulong)random.Next(2) },
            < 6 => new() { Revision = near.Revision + random.Next(2) },
            _ => new() { Time = near.Time.AddMilliseconds(random.Next(-1, 2)), MayBeEarly = random.Next(4) == 0 },
        };
    }

    public KeyRange DrawRange() => random.Next(4) switch
    {
        0 => new(DrawKey(), DrawKey()),
        1 => new(random.Next(2) == 0 ? DrawKey() : new byte[1], new byte[1]),
        _ => KeyRange.Of(DrawKey()),
    };

    private static byte[] Text(string text) => Encoding.UTF8.GetBytes(text);

    private byte[] KeyOf(int number) => Text($"k{number:00}".PadRight(isLarge ? 100_000 : 3, '.'));

    private byte[] DrawKey() => KeyOf(random.Next(Keys));

    private void ApplyEntry()
    {
        switch (random.Next(100))
        {
            case < 8:
                backup.Grant(1 + random.Next(Leases), ttlSeconds: 10 + random.Next(50));
                break;
            case < 12:
                backup.Apply(V3CommandCodec.EncodeRevocation(requestId: 0, lease: 1 + random.Next(Leases)));
                break;
            case < 14:
                backup.Apply(V3CommandCodec.EncodeCompaction(requestId: 0, backup.Store.CurrentRevision - random.Next(5)));
                break;
            case < 18:
                var path = KeyPath.Parse(Text($"/1/v2-{random.Next(3)}"));
                var method = random.Next(3) == 0 ? V2Method.Delete : V2Method.Put;
                backup.Apply(V2CommandCodec.Encode(new V2Command { Method = method, Path = path, Value = Text($"{random.Next()}") }));
                break;
            case < 40:
                backup.Apply(DrawTxn(depth: 0));
                break;
            default:
                backup.Apply(DrawWrite());
                break;
        }
    }

    private MvccRequest DrawWrite()
    {
        var first = random.Next(Keys);
        return random.Next(40) switch
        {
            0 => new DeleteRangeRequest(new(KeyOf(first), first > Keys - 4 ? new byte[1] : KeyOf(first + 3)), WithPrevious: false),
            < 6 => new DeleteRangeRequest(KeyRange.Of(KeyOf(first)), WithPrevious: false),
            _ => new PutRequest
            {
                Key = KeyOf(first),
                Value = Text($"{random.Next()}".PadRight(random.Next(isLarge ? 50_000 : 900), 'v')),
                Lease = random.Next(3) == 0 ? 1 + random.Next(Leases) : 0,
                IgnoreValue = random.Next(10) == 0,
                IgnoreLease = random.Next(10) == 0,
            },
        };
    }

    private TxnRequest DrawTxn(int depth)
    {
        var compare = new Compare
        {
            Keys = KeyRange.Of(DrawKey()),
            Target = CompareTarget.Version,
            Result = random.Next(2) == 0 ? CompareResult.Greater : CompareResult.Less,
            Number = random.Next(4),
        };
        var (one, other) = (DrawBranch(1 + random.Next(3)), DrawBranch(random.Next(6) == 0 ? 1 : 0));
        return random.Next(4) switch
        {
            0 => new([], one, other),
            1 => new([compare], other, one),
            _ => new([compare], one, other),
        };

        ImmutableArray<MvccRequest> DrawBranch(int count) =>
        [
            .. Enumerable.Range(0, count).Select(_ => random.Next(10) switch
            {
                0 when depth < 2 => DrawTxn(depth + 1),
                1 => new RangeRequest(KeyRange.Of(DrawKey())) { Revision = random.Next(3) == 0 ? 2 : 0 },
                _ => DrawWrite(),
            }),
        ];
    }
}
