using System.Collections.Immutable;
using Netcd.Raft;

namespace Netcd.Transport.Duplicates;

/// <summary>
/// Keeps a process that was refused as a duplicate away from the peers that cannot detect duplicates, such as etcds. Thread-safe.
/// </summary>
/// <remarks>It goes on dialing those that refused it, and ends when one of them admits it: the member has then moved here.</remarks>
internal sealed class Quarantine
{
    private ImmutableHashSet<MemberId> _refusers = [];

    /// <summary>Whether nothing may be sent to the peer, or read from it.</summary>
    public bool Excludes(MemberId peer) => Volatile.Read(ref _refusers) is { IsEmpty: false } refusers && !refusers.Contains(peer);

    public void OnRefused(MemberId peer) => ImmutableInterlocked.Update(ref _refusers, refusers => refusers.Add(peer));

    public void OnAdmitted(MemberId peer) =>
        ImmutableInterlocked.Update(ref _refusers, refusers => refusers.Contains(peer) ? [] : refusers);
}
