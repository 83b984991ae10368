using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;

namespace Netcd.Server.V3.Corruption;

/// <summary>Compares a recovered store with the peers that run, before the member takes part in Raft.</summary>
internal static class InitialCorruptionCheck
{
    /// <exception cref="MemberStartException">A peer differs, and no majority agrees with this member.</exception>
    public static async Task RunAsync(
        MvccReader store, PeerHashes peers, TimeSpan timeout, ILogger logger, CancellationToken cancellationToken)
    {
        MemberLog.InitialCheckStarts(logger);
        var hash = store.HashChecksums(revision: 0, out _, cancellationToken)!.Value; // The current revision always has one.
        var others = await peers.FetchAllAsync(hash.Revision, timeout, cancellationToken);
        foreach (var (peer, _) in others.Where(other => hash.IsOfEmptiedStore && other.Value.Hash != hash.Hash).ToArray())
        {
            if (await peers.IsEtcdAsync(peer, timeout, cancellationToken))
            {
                others.Remove(peer);
            }
        }

        if (peers.Compare(hash.Hash, hash.Compacted, others) is not { } dispute)
        {
            MemberLog.InitialCheckPassed(logger);
        }
        else if (dispute.Blamed.Contains(peers.Self) || dispute.Blamed.Contains(MemberId.None))
        {
            var finding = $"{peers.Self} found data inconsistency with peers at revision {hash.Revision}: {dispute.Description}";
            throw new MemberStartException(
                $"{finding}. Remove the damaged member and add it again with an empty data directory, or run \"netcdctl recover\"")
            {
                Outvoting = dispute.Blamed.Contains(peers.Self) ? finding : null,
            };
        }
        else
        {
            MemberLog.OthersDifferAtStart(logger, hash.Revision, dispute.Description);
        }
    }
}
