using System.Collections.Immutable;
using Netcd.Raft;

namespace Netcd.Rejoining;

/// <summary>A member as its cluster lists it. Immutable.</summary>
internal sealed record ListedMember(MemberId Id, string Name, ImmutableArray<string> PeerUrls)
{
    /// <summary>Whether it has ever run.</summary>
    public bool IsStarted => Name.Length > 0;

    /// <summary>Whether it is a learner that is meant to stay one. Only v3 tells.</summary>
    public bool IsStandby { get; init; }
}
