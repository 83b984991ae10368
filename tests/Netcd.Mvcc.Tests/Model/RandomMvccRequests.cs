using Netcd.Mvcc.Requests;
using Netcd.TestKit;

namespace Netcd.Mvcc.Tests.Model;

/// <summary>
/// Generates requests with every option on a few keys, so that they overlap. Omits requests that the server rejects before proposing
/// them.
/// </summary>
internal sealed class RandomMvccRequests(SeededRandom random)
{
    // Includes keys that are prefixes of others, and bytes that are not valid text.
    private static readonly string[] Keys = ["a", "aa", "ab", "b", "b\0", "c", "\xff", "\xff\xff"];
    private static readonly string[] Ends = ["", "", "\0", "b", "c", "\xff"];
    private static readonly string[] Values = ["", "1", "1\0", "2", "\xff", "12345678", "12345678a", "12345678\xff"];

    public const int Leases = 4;

    public MvccRequest Next(long revision) => random.Below(8) switch
    {
        0 or 1 or 2 => Put(),
        3 => Delete(),
        4 or 5 => Range(revision),
        _ => Txn(revision, depth: 0),
    };

    public KeyRange NextKeyRange() => Text.Range(random.Pick(Keys), random.Pick(Ends));

    public PutRequest Put()
    {
        var (keepsValue, keepsLease) = (random.OneIn(6), random.OneIn(6));
        return new PutRequest
        {
            Key = Text.Bytes(random.Pick(Keys)),
            Value = keepsValue ? default : Text.Bytes(random.Pick(Values)),
            Lease = keepsLease || random.OneIn(2) ? 0 : 1 + random.Below(Leases),
            IgnoreValue = keepsValue,
            IgnoreLease = keepsLease,
            WithPrevious = random.OneIn(2),
        };
    }

    private DeleteRangeRequest Delete() => new(NextKeyRange(), random.OneIn(2));

    private RangeRequest Range(long revision) => new(NextKeyRange())
    {
        Revision = random.OneIn(2) ? 0 : revision + 2 - random.Below(30),
        Limit = random.OneIn(2) ? 0 : random.Below(4),
        Order = random.Pick<SortOrder>([SortOrder.None, SortOrder.Ascending, SortOrder.Descending]),
        Target = random.Pick<SortTarget>(
            [SortTarget.Key, SortTarget.Version, SortTarget.CreateRevision, SortTarget.ModRevision, SortTarget.Value]),
        KeysOnly = random.OneIn(4),
        CountOnly = random.OneIn(6),
        ModRevisionMin = Bound(revision),
        ModRevisionMax = Bound(revision),
        CreateRevisionMin = Bound(revision),
        CreateRevisionMax = Bound(revision),
    };

    private long Bound(long revision) => random.OneIn(5) ? Math.Max(0, revision - random.Below(20)) : 0;

    private TxnRequest Txn(long revision, int depth)
    {
        var compares = Enumerable.Range(0, random.Below(3)).Select(_ => Compare(revision)).ToArray();
        return new TxnRequest([.. compares], [.. Branch(revision, depth)], [.. Branch(revision, depth)]);
    }

    /// <summary>Generates a branch that never writes the same key twice, as the server requires.</summary>
    private IEnumerable<MvccRequest> Branch(long revision, int depth)
    {
        var puts = new HashSet<string>();
        for (var count = random.Below(5); count > 0; count--)
        {
            switch (random.Below(6))
            {
                case 0 or 1 or 2 when Put() is var put && puts.Add(Text.Of(put.Key.Span)):
                    yield return put;
                    break;
                case 3 when puts.Count == 0 && random.OneIn(2):
                    yield return Delete();
                    yield break;
                case 4 when depth < 2 && puts.Count == 0:
                    yield return Txn(revision, depth + 1);
                    yield break;
                default:
                    yield return Range(Math.Max(1, revision - 5));
                    break;
            }
        }
    }

    private Compare Compare(long revision)
    {
        var target = random.Pick<CompareTarget>(
            [CompareTarget.Version, CompareTarget.CreateRevision, CompareTarget.ModRevision, CompareTarget.Value, CompareTarget.Lease]);
        return new Compare
        {
            Keys = NextKeyRange(),
            Target = target,
            Result = random.Pick<CompareResult>([CompareResult.Equal, CompareResult.NotEqual, CompareResult.Less, CompareResult.Greater]),
            Number = target switch
            {
                CompareTarget.Value => 0,
                CompareTarget.Version or CompareTarget.Lease => random.Below(4),
                _ => random.OneIn(3) ? 0 : Math.Max(0, revision - random.Below(10)),
            },
            Value = target == CompareTarget.Value ? Text.Bytes(random.Pick(Values)) : default,
        };
    }
}
