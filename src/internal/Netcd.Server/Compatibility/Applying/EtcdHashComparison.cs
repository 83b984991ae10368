using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Mvcc.History;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Logging;
using Netcd.Transport;

namespace Netcd.Server.Compatibility.Applying;

/// <summary>Compares this member's v3 keys with those of each etcd in the cluster. Reports a difference, but raises no alarm.</summary>
internal sealed class EtcdHashComparison(
    ClusterMembership membership,
    PeerProber prober,
    IPeerTransport transport,
    MvccReader store,
    Func<long, CancellationToken, ValueTask<(MvccHash? Hash, V3Error Error)>> computeOwnHash,
    PeerHashes peers,
    Func<CancellationToken, Task<bool>> tryCatchUp,
    ILogger logger)
{
    /// <summary>etcd reads its whole database for a hash.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<MemberId, (long Revision, bool Differs)> _results = new();

    /// <summary>The last result for each member that was compared. Thread-safe.</summary>
    public IEnumerable<(MemberId Member, long Revision, bool Differs)> Results => _results
        .Where(result => membership.Current.Members.ContainsKey(result.Key))
        .Select(static result => (result.Key, result.Value.Revision, result.Value.Differs));

    /// <summary>Runs one round. A member that differed is compared until it agrees, even if it has become a netcd.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        foreach (var other in membership.Current.Members.Values.Where(other => other.Id != membership.Id))
        {
            var last = _results.GetValueOrDefault(other.Id);
            if (!last.Differs && !prober.IsEtcd(other.Id))
            {
                _results.TryRemove(other.Id, out _);
            }
            else if (transport.ActiveSince(other.Id) is not null)
            {
                await CompareAsync(other, cancellationToken);
            }
        }
    }

    /// <summary>Lets the peer choose the revision, since it may not have reached this member's.</summary>
    private async Task CompareAsync(MemberRecord other, CancellationToken cancellationToken)
    {
        if (await peers.FetchAsync(other, revision: 0, Timeout, cancellationToken) is not { } theirs
            || (theirs.Revision > store.CurrentRevision && !await tryCatchUp(cancellationToken)))
        {
            return;
        }

        var (hash, error) = await computeOwnHash(theirs.Revision, cancellationToken);
        if (hash is null && error == V3Error.FutureRevision)
        {
            Report(other, theirs.Revision, $"this member has applied the same log and is at revision {store.CurrentRevision}");
        }
        else if (hash is { } ours && ours.Compacted == theirs.Compacted)
        {
            Report(other, theirs.Revision, ours.Hash == theirs.Hash ? null : $"hash {theirs.Hash} there, {ours.Hash} here");
        }
    }

    private void Report(MemberRecord other, long revision, string? difference)
    {
        var hasAgreed = _results.TryGetValue(other.Id, out var last) && !last.Differs;
        if (difference is not null)
        {
            MemberLog.DiffersFromEtcd(logger, other.Id, other.Name, revision, difference);
        }
        else if (!hasAgreed)
        {
            MemberLog.AgreesWithEtcd(logger, other.Id, other.Name, revision);
        }

        _results[other.Id] = (revision, difference is not null);
    }
}
