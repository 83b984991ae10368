using Netcd.Disk;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Repair;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Options;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Repair;

/// <summary>Mends one damaged leaf of <c>db</c> with values from other members or its own WAL, while it serves. Driver only.</summary>
internal sealed class ValueFetcher(
    MemberId self, DataDirectory directory, ClusterMembership membership, IClusterInquiry inquiry, MemberOptions options)
{
    private readonly Dictionary<RevisionId, byte[]> _copies = [];
    private readonly Dictionary<string, Task<byte[]?>> _requests = []; // By peer URL.
    private readonly HashSet<string> _asked = []; // Those whose first request has ended.
    private Task _job = Task.CompletedTask;
    private IReadOnlyList<RevisionId>? _missing; // The job's result.
    private bool _hasSearchedLog;
    private int _ticks;

    /// <summary>Whether the leaf is sound again.</summary>
    public bool IsDone => _job.IsCompleted && _missing is [];

    /// <summary>Whether only a snapshot helps: the damage is of another kind, or nothing has yielded the values in time.</summary>
    public bool HasFailed =>
        _job.IsCompleted && (_missing is null || (_ticks > 2 * options.ElectionTicks && _requests.Keys.All(_asked.Contains)));

    public void Begin(Damage damage)
    {
        _requests.Clear();
        _asked.Clear();
        _copies.Clear();
        (_ticks, _hasSearchedLog) = (0, false);
        Mend(damage, static () => []);
    }

    /// <summary>Call it on each tick until it is done or has failed. Asks all members for what is still missing.</summary>
    public void Tick(Damage damage)
    {
        if (!_job.IsCompleted || _missing is not [var first, ..] missing)
        {
            return;
        }

        _job.GetAwaiter().GetResult(); // It is complete. This rethrows any unhandled failure.
        _ticks++;
        var urls = membership.Current.Members.Remove(self).Values.SelectMany(static peer => peer.PeerUrls).ToList();
        foreach (var url in urls.Skip(_ticks % Math.Max(urls.Count, 1)).Union(urls)) // In turn, since one may have other values.
        {
            if (_requests.TryGetValue(url, out var request) && request.IsCompleted)
            {
                _requests.Remove(url);
                _asked.Add(url);
                var copies = PieceRequest.DecodeResponse(request.IsCompletedSuccessfully ? request.Result : null).Revisions;
                if (copies.Exists(copy => missing.Contains(copy.Id)))
                {
                    Mend(damage, () => copies);
                    return;
                }
            }
        }

        var wanted = new PieceRequest(new WalMetadata(self, membership.ClusterId), IsForEntries: false, first, missing[^1]).Encode();
        foreach (var url in urls.Where(url => !_requests.ContainsKey(url)))
        {
            _requests[url] = inquiry.GetPiecesAsync(url, wanted, 2 * options.ElectionTimeout, CancellationToken.None);
        }

        // A peer responds sooner than the whole WAL is read.
        if (!_hasSearchedLog && (_asked.Count > 0 || _ticks > options.ElectionTicks / 2))
        {
            _hasSearchedLog = true;
            Mend(damage, () => Search(first, missing[^1]));
        }
    }

    private IReadOnlyList<RevisionCopy> Search(RevisionId first, RevisionId last)
    {
        try
        {
            return directory.Pieces.RecoverRevisions(first, last);
        }
        catch (IOException)
        {
            return []; // A segment was purged meanwhile.
        }
    }

    private void Mend(Damage damage, Func<IReadOnlyList<RevisionCopy>> read) => _job = options.Threads.Run(() =>
    {
        try
        {
            foreach (var copy in read())
            {
                _copies.TryAdd(copy.Id, copy.Value);
            }

            _missing = directory.Backend.Mend(damage, _copies, directory.Repairs.KeepDamagedPages);
            foreach (var id in _missing is [_, ..] ? _missing : [.. _copies.Keys])
            {
                _copies.Remove(id); // Its sender has other keys, or none is needed any more.
            }
        }
        catch (IOException)
        {
            _missing = null; // A snapshot goes to other blocks, and logs it if that fails too.
        }
    });
}
