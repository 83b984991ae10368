using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Mvcc.History;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.V3.Corruption;

/// <summary>
/// Compares this member's v3 keys with those of each etcd in every round, and of each netcd after a scrub. Reports a difference, but raises
/// no alarm.
/// </summary>
internal sealed class HashComparison(
    ClusterMembership membership,
    PeerProber prober,
    IPeerTransport transport,
    MvccStore store,
    KeyHashes own,
    PeerHashes peers,
    Func<DateTimeOffset?> readScrubEnd,
    Func<CancellationToken, Task<bool>> tryCatchUp,
    ComparisonRecord record,
    ILogger logger)
{
    /// <summary>A compaction between the two hashes makes an attempt fail.</summary>
    private const int AttemptsPerScrub = 3;

    /// <summary>etcd reads its whole database for a hash.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<MemberId, (long Revision, KeyComparison Keys)> _results = new();
    private readonly Dictionary<MemberId, long> _askedCompactions = [];
    private Dictionary<MemberId, int> _attemptsLeft = [];
    private DateTimeOffset? _scrubEnd = readScrubEnd();
    private long _disputedRevision; // Where a peer has differed in this round; 0 if none has.
    private long _caughtUpRevision = long.MaxValue;

    /// <inheritdoc cref="CorruptionCheckOptions.AsksForComputedHashes"/>
    public required bool AsksForComputedHashes { get; init; }

    /// <summary>Says whether the <see cref="OtherKeysGuard"/> needs a hash of every peer, whatever it runs.</summary>
    public required Func<bool> ComparesAll { get; init; }

    /// <summary>Whether the last round has found a difference. Thread-safe.</summary>
    public bool HasClaims => Volatile.Read(ref _disputedRevision) > 0;

    /// <summary>The revision of the last result for each member that was compared. Thread-safe.</summary>
    public IEnumerable<(MemberId Member, long Revision)> Revisions => _results
        .Where(result => membership.Current.Members.ContainsKey(result.Key))
        .Select(static result => (result.Key, result.Value.Revision));

    public ComparisonRecord Record => record;

    private MemberRecord? OwnRecord => membership.Current.Members.GetValueOrDefault(membership.Id);

    /// <inheritdoc cref="StateComparison.Differs"/>
    public bool? Differs(MemberId peer) => !KeysOf(peer)?.AreEqual;

    /// <inheritdoc cref="StateComparison.KeysOf"/>
    public KeyComparison? KeysOf(MemberId peer) => _results.GetValueOrDefault(peer).Keys;

    /// <summary>Notes that this member applies the later revisions itself. It may have copied the earlier ones. Thread-safe.</summary>
    public void OnCaughtUp() => Volatile.Write(ref _caughtUpRevision, store.CurrentRevision);

    /// <summary>Runs one round. A member that differed is compared until it agrees, even if it has become a netcd.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (!await HasCaughtUpAsync(cancellationToken))
        {
            return;
        }

        Volatile.Write(ref _disputedRevision, 0);
        var scrubEnd = readScrubEnd();
        if (scrubEnd != _scrubEnd)
        {
            _scrubEnd = scrubEnd;
            _attemptsLeft = membership.Current.Members.Keys.ToDictionary(static id => id, static _ => AttemptsPerScrub);
        }

        var comparesAll = ComparesAll() || membership.Current.Members.Keys.Any(peer => Differs(peer) == true);
        foreach (var other in membership.Current.Members.Values.Where(other => other.Id != membership.Id))
        {
            var isConnected = transport.ActiveSince(other.Id) is not null;
            if (isConnected && FindStoredHash(other.Id) is { } compaction)
            {
                await CompareAsync(other, compaction, cancellationToken);
            }
            else if (prober.IsEtcd(other.Id) || Differs(other.Id) == true
                || (isConnected && comparesAll && !await peers.IsForeign(other, Timeout)))
            {
                if (isConnected && (AsksForComputedHashes || !prober.IsEtcd(other.Id)))
                {
                    await CompareAsync(other, cancellationToken);
                }
            }
            else if (prober.Find(other.Id) is not { Program.Status.StateSamples: not null })
            {
                _results.TryRemove(other.Id, out _); // It sends no samples, so nothing would renew the result.
            }
            else if (isConnected && _attemptsLeft.GetValueOrDefault(other.Id) > 0)
            {
                _attemptsLeft[other.Id]--;
                await (await peers.IsForeign(other, Timeout) ? Task.CompletedTask : CompareAsync(other, cancellationToken));
            }
        }
    }

    /// <summary>A learner that lacks the data could compare nothing, and its small store would make the pause far too short.</summary>
    private async Task<bool> HasCaughtUpAsync(CancellationToken cancellationToken) => OwnRecord switch
    {
        null => false,
        { IsLearner: true } when membership.Current.Members.Keys.Any(prober.IsEtcd) => await tryCatchUp(cancellationToken),
        _ => true,
    };

    /// <summary>The learner of a large trial spares the etcds a scan where it can. Without computed hashes, every member does.</summary>
    private CompactionHash? FindStoredHash(MemberId peer)
    {
        var isLargeLearner = OwnRecord is { IsLearner: true } && store.ReadSize().Bytes >= StoredHashes.DataBytesMin;
        if (!prober.IsEtcd(peer) || (AsksForComputedHashes && !isLargeLearner))
        {
            return null;
        }

        // With a long retention, etcd compacts revisions from before the trial. Their hashes alone would pass any learner.
        var isFirst = !AsksForComputedHashes && OwnRecord is { IsLearner: true } && record.Changes.All(change => change.Peer != peer);
        var hashed = store.CompactionHashes;
        var revision = StoredHashes.Choose(
            prober.Find(peer)?.Program?.Release, hashed.Select(static one => one.Revision), store.CompactedRevision,
            Math.Max(_askedCompactions.GetValueOrDefault(peer), isFirst ? Volatile.Read(ref _caughtUpRevision) : 0));
        return hashed.Find(one => one.Revision == revision);
    }

    /// <summary>An etcd that has restarted since the compaction has no hash of it. The next round then takes a later one.</summary>
    private async Task CompareAsync(MemberRecord other, CompactionHash compaction, CancellationToken cancellationToken)
    {
        _askedCompactions[other.Id] = compaction.Revision;
        if (await own.ComputeAsync(compaction) is { } ours
            && await peers.FetchAsync(other, compaction.Revision, Timeout, cancellationToken) is { } theirs
            && theirs.Compacted == compaction.Previous)
        {
            Report(other, compaction.Revision, theirs, Describe(ours, theirs.Hash));
        }
    }

    /// <summary>Lets the peer choose the revision, since it may not have reached this member's.</summary>
    private async Task CompareAsync(MemberRecord other, CancellationToken cancellationToken)
    {
        // Only the revision at which another peer has differed shows whether the two agree.
        if (_disputedRevision > 0 && await peers.FetchAsync(other, _disputedRevision, Timeout, cancellationToken) is { } disputed)
        {
            await CompareAsync(other, disputed with { Revision = _disputedRevision }, cancellationToken);
            if (Differs(other.Id) == true || disputed.Revision == _disputedRevision)
            {
                return;
            }
        }

        if (await peers.FetchAsync(other, revision: 0, Timeout, cancellationToken) is { } newest)
        {
            await CompareAsync(other, newest, cancellationToken);
        }
    }

    private async Task CompareAsync(MemberRecord other, RemoteHash theirs, CancellationToken cancellationToken)
    {
        if (theirs.Revision > store.CurrentRevision && !await tryCatchUp(cancellationToken))
        {
            return;
        }

        var (hash, error) = await own.ComputeAsync(theirs.Revision, cancellationToken);
        if (hash is null && error == V3Error.FutureRevision)
        {
            Report(other, theirs.Revision, theirs, $"this member has applied the same log and is at revision {store.CurrentRevision}");
        }
        else if (hash is { } ours && ours.Compacted == theirs.Compacted
            && (ours.Hash == theirs.Hash || !ours.IsOfEmptiedStore || prober.Find(other.Id) is { Program.Status: not null }))
        {
            Report(other, theirs.Revision, theirs, Describe(ours.Hash, theirs.Hash));
        }
    }

    private static string? Describe(uint ours, uint theirs) => ours == theirs ? null : $"hash {theirs} there, {ours} here";

    private void Report(MemberRecord other, long revision, RemoteHash theirs, string? difference)
    {
        var hasAgreed = Differs(other.Id) == false;
        if (difference is not null)
        {
            MemberLog.KeysDiffer(logger, other.Id, other.Name, revision, difference);
        }
        else if (!hasAgreed)
        {
            MemberLog.KeysAgree(logger, other.Id, other.Name, revision);
        }

        _attemptsLeft.Remove(other.Id);
        record.Add(other.Id, revision, differs: difference is not null);
        _results[other.Id] = (revision, difference is null ? KeyComparison.Equal
            : KeyComparison.Different($"the hash {theirs.Hash} from revision {theirs.Compacted} to {revision}"));
        if (difference is not null)
        {
            Volatile.Write(ref _disputedRevision, revision);
        }
    }
}
