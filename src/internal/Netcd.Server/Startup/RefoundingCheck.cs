using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Entries;
using Netcd.Server.Options;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>Finds out whether the peers of a restarting member have founded their cluster again without it.</summary>
/// <remarks>
/// The same flags give the same IDs, terms and indexes, so Raft would take both logs for one. But a leader has every committed entry
/// (Raft §5.4), and so knows each member that has published itself.
/// </remarks>
internal sealed class RefoundingCheck(MemberOptions options, WalMetadata identity, IClusterInquiry inquiry, TimeProvider time)
{
    /// <summary>Two election timeouts to elect a leader, and one in which it applies its log.</summary>
    private const int RoundsMax = 4;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>Returns true if a majority with a leader has never seen this member run, although it has.</summary>
    public async Task<bool> RunAsync(PersistedRaftState state, ClusterView view, CancellationToken cancellationToken)
    {
        var voters = view.Members.Values.Where(static member => !member.IsLearner).ToList();
        var peers = voters.FindAll(member => member.Id != identity.Member);
        var quorum = Majority.Of(voters.Count);
        var hadLeader = false;
        for (var round = 0; round < RoundsMax && peers.Count >= quorum; round++)
        {
            var unaware = await ListUnawareAsync(peers, isSuspected: round > 0, cancellationToken);
            if (unaware.Count < quorum || !HasPublished(state, view))
            {
                return false;
            }

            if (hadLeader)
            {
                return true;
            }

            var status = await PeerStatusReader.FetchAsync(unaware[0], inquiry, Timeout, cancellationToken);
            hadLeader = unaware.Exists(peer => $"{peer.Id}" == status?.Netcd?.Leader);
            await Task.Delay(options.ElectionTimeout, time, cancellationToken);
        }

        return false;
    }

    /// <summary>Returns the peers that have run, and list this member as one that has not. Returns none as soon as one knows it.</summary>
    private async Task<List<MemberRecord>> ListUnawareAsync(List<MemberRecord> peers, bool isSuspected, CancellationToken cancellationToken)
    {
        var unaware = new List<MemberRecord>();
        var pending = peers.ConvertAll(async peer => (peer, await inquiry.GetMembersAsync(peer, Timeout, cancellationToken)));

        // Peers that start at the same time are silent, so only a suspicion is worth the whole timeout.
        var deadline = Task.Delay(options.ElectionTimeout / 2, time, cancellationToken);
        while (pending.Count > 0
            && await Task.WhenAny(isSuspected ? pending : pending.Append<Task>(deadline)) is Task<(MemberRecord, RemoteCluster?)> response)
        {
            pending.Remove(response);
            var (peer, cluster) = await response;
            if (cluster?.Id != identity.Cluster)
            {
                continue;
            }

            if (StartInquiry.HasRun(cluster, identity.Member))
            {
                return [];
            }

            if (StartInquiry.HasRun(cluster, peer.Id) && cluster.Members.Any(member => member.Id == identity.Member))
            {
                unaware.Add(peer);
                isSuspected = true;
            }
        }

        return unaware;
    }

    /// <summary>Whether that is committed and still holds. A start without client URLs looks like none.</summary>
    private bool HasPublished(PersistedRaftState state, ClusterView view)
    {
        var hasPublished = view.Members.GetValueOrDefault(identity.Member) is { HasPublished: true };
        foreach (var entry in state.Entries.Where(static entry => entry.Type == EntryType.Normal))
        {
            if (DecodedEntry.Of(entry).Cluster is ClusterCommand.SetAttributes(var member, var json) && member == identity.Member)
            {
                hasPublished = (hasPublished || entry.Index <= state.HardState.Commit)
                    && MemberJson.Read(json, new MemberRecord { Id = member, PeerUrls = [] }).HasPublished;
            }
        }

        return hasPublished;
    }
}
