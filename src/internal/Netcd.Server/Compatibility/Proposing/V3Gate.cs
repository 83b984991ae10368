using Netcd.Mvcc;
using Netcd.Mvcc.Commands;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Wire;

namespace Netcd.Server.Compatibility.Proposing;

/// <summary>Refuses the first v3 write, and the first v3 user or role, beside a member with <c>--allow-v3-keys</c>. Thread-safe.</summary>
internal sealed class V3Gate(ClusterMembership membership, MvccReader store, PeerProber prober)
{
    /// <summary>Returns why a v3 request may not be proposed yet, or null. Concurrent callers share their probes.</summary>
    public ValueTask<string?> FindRefusalAsync(EntryKind kind, CancellationToken cancellationToken) =>
        IsChecked(kind) ? new(CheckAsync(kind, cancellationToken)) : new((string?)null);

    private async Task<string?> CheckAsync(EntryKind kind, CancellationToken cancellationToken)
    {
        var content = V3CommandCodec.IsAuthChange(kind) ? V3Content.Users : V3Content.Data;

        // A probe that was in flight may have begun before its peer was up, so a second round follows it.
        for (var round = 1; IsChecked(kind); round++)
        {
            var doubtful = FindDoubtful(prober.Read(), content);
            await Task.WhenAll(doubtful.Select(peer => prober.ProbeAsync(peer.Id))).WaitAsync(cancellationToken);
            var refusal = V3Verdicts.FindRefusal(prober.Read(), content);
            if (refusal is null || round > 1 || !doubtful.Exists(static peer => peer.IsBeingProbed))
            {
                return IsChecked(kind) ? refusal : null;
            }
        }

        return null;
    }

    private static List<KnownPeer> FindDoubtful(KnownPeers peers, V3Content content)
    {
        var skipsAbsent = V3Verdicts.FindRefusal(peers, content) is null; // Their probes may take until the timeout.
        return
        [
            .. from peer in peers.Others
               where !(skipsAbsent && peer.IsAbsent)
               where !V3Verdicts.Accepts(peers, peer, content) || peer.Support == V3Support.Etcd || peer.HasReconnected
                   || peer.IsBeingProbed
               select peer,
        ];
    }

    /// <summary>Once the store has a key or a user, refusing another one protects nobody.</summary>
    private bool IsChecked(EntryKind kind) => membership.Current.Members.Count > 1 && (V3CommandCodec.IsAuthChange(kind)
        ? !store.Auth.IsUsed
        : store.CurrentRevision <= 1 && !(kind == EntryKind.Authenticate && store.Auth.IsUsed));
}
