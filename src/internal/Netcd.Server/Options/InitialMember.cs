using System.Collections.Immutable;

namespace Netcd.Server.Options;

/// <summary>A member of a cluster being bootstrapped (one entry of <c>--initial-cluster</c>).</summary>
/// <param name="Name">Its name.</param>
/// <param name="PeerUrls">The URLs at which the other members will reach it.</param>
public sealed record InitialMember(string Name, ImmutableArray<string> PeerUrls);
