using System.Globalization;

namespace Netcd.EndToEnd.Tests.Chaos.Load.V3;

/// <summary>
/// The keys that the v3 clients share. The checkers need a unique index per change, but a revision may change several keys. So an index
/// combines the revision with the key's number. Within a revision, keys change in that order.
/// </summary>
internal static class V3ChaosKeys
{
    /// <summary>The common prefix of all keys.</summary>
    public const string Prefix = "/v3";

    /// <summary>The number of the key that the final write of a run sets.</summary>
    public const int Last = FirstWithLease + LeasedKeyCount;

    private const int FirstWithLease = 8;
    private const int LeasedKeyCount = 4;
    private const ulong IndexesPerRevision = 16;

    /// <summary>Picks a random key without a lease.</summary>
    public static string Pick(Random random) => Name(random.Next(FirstWithLease));

    /// <summary>Picks two keys without a lease, in ascending order.</summary>
    public static (string One, string Other) PickTwo(Random random)
    {
        var one = random.Next(FirstWithLease - 1);
        return (Name(one), Name(random.Next(one + 1, FirstWithLease)));
    }

    /// <summary>Picks a key that is only put with a lease and never deleted explicitly.</summary>
    public static string PickWithLease(Random random) => Name(random.Next(FirstWithLease, Last));

    public static string Name(int number) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}/k{number:D2}");

    public static bool HasLease(string key) => NumberOf(key) is >= FirstWithLease and < Last;

    /// <summary>Returns the index of a key's change at a revision, or 0 for revision 0.</summary>
    public static ulong IndexOf(string key, ulong revision) => revision == 0 ? 0 : (revision * IndexesPerRevision) + (ulong)NumberOf(key);

    public static ulong RevisionOf(ulong index) => index / IndexesPerRevision;

    /// <summary>Returns the last index that belongs to a revision.</summary>
    public static ulong LastIndexOf(ulong revision) => (revision * IndexesPerRevision) + IndexesPerRevision - 1;

    private static int NumberOf(string key) => int.Parse(key.AsSpan(Prefix.Length + 2), CultureInfo.InvariantCulture);
}
