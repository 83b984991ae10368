namespace Netcd.Server.V3.Corruption;

/// <summary>What the last comparison with a peer says of its keys. Immutable.</summary>
/// <param name="AreEqual">Whether they are the same as this member's.</param>
/// <param name="Claims">What the peer has instead, such as a hash at a revision. Peers with a common claim agree with each other.</param>
internal sealed record KeyComparison(bool AreEqual, IReadOnlyList<string> Claims)
{
    public static KeyComparison Equal { get; } = new(AreEqual: true, Claims: []);

    public static KeyComparison Different(params IEnumerable<string> claims) => new(AreEqual: false, [.. claims]);
}
