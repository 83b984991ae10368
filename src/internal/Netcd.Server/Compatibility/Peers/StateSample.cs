using System.Globalization;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.State;

namespace Netcd.Server.Compatibility.Peers;

/// <summary>What is cheap to compare of a member's state after one entry.</summary>
/// <param name="Index">The entry.</param>
/// <param name="Revision">The v3 revision.</param>
/// <param name="Leases">The number of leases.</param>
/// <param name="V2Index">0 without v2 data: after etcd 3.6, each member's empty store has another index.</param>
/// <param name="AuthRevision">The revision of the v3 users and roles.</param>
/// <param name="AuthDigest">The upper half of their digest, inverted while authentication is on.</param>
internal readonly record struct StateSample(ulong Index, ulong Revision, ulong Leases, ulong V2Index, ulong AuthRevision, ulong AuthDigest)
{
    /// <summary>The part that describes the keys.</summary>
    public string Keys => $"revision {Revision} and v2 index {V2Index} after entry {Index}";

    public static StateSample Of(ulong index, AppliedState state)
    {
        var auth = state.V3Store.Auth;
        return new StateSample(
            index,
            (ulong)state.V3Store.CurrentRevision,
            (ulong)state.V3Store.Leases.Count,
            V2Rollback.HasData(state.V2Store) ? state.V2Store.CurrentIndex : 0,
            auth.Revision,
            (auth.IsEnabled ? ~auth.Digest : auth.Digest) >> 32);
    }

    public static string Format(IEnumerable<StateSample> samples) => string.Join(' ', samples.Select(
        static one => $"{one.Index}:{one.Revision}:{one.Leases}:{one.V2Index}:{one.AuthRevision}:{one.AuthDigest}"));

    /// <summary>Skips a malformed sample, and the numbers that a later release appends to one.</summary>
    public static List<StateSample> Parse(string text)
    {
        List<StateSample> samples = [];
        foreach (var sample in text.Split(' '))
        {
            if (Array.ConvertAll(sample.Split(':'), NumberOf) is [{ } index, { } revision, { } leases, { } v2, { } auth, { } digest, ..])
            {
                samples.Add(new StateSample(index, revision, leases, v2, auth, digest));
            }
        }

        return samples;
    }

    /// <summary>Says how a peer's sample of the same index differs from this one. Null if it does not.</summary>
    public string? FindDifference(StateSample theirs)
    {
        (string Name, ulong There, ulong Here)[] parts =
        [
            ("revision", theirs.Revision, Revision),
            ("number of leases", theirs.Leases, Leases),
            ("v2 index", theirs.V2Index, V2Index),
            ("auth revision", theirs.AuthRevision, AuthRevision),
            ("digest of users and roles", theirs.AuthDigest, AuthDigest),
        ];
        var differences = from part in parts where part.There != part.Here select $"{part.Name} {part.There} there, {part.Here} here";
        return theirs == this ? null : string.Join("; ", differences);
    }

    private static ulong? NumberOf(string text) => ulong.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;
}
