using Netcd.Disk;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Repair;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Options;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Repair;

/// <summary>Repairs damaged leaves of <c>db</c> in place while the member serves, with values from its peers or its WAL.</summary>
internal sealed class ValueFetcher(
    MemberId self, DataDirectory directory, ClusterMembership membership, HistoryGate history, IClusterInquiry inquiry,
    MemberOptions options)
{
    /// <summary>The old pages of so many leaves are kept as evidence. Each costs a file and two syncs.</summary>
    private const int KeptLeavesMax = 32;

    private int _keptCount;

    public bool CanFetch => options.Repairs && !membership.IsAlone;

    /// <summary>Asks all peers for a range of revisions. Returns whether a response was enough.</summary>
    public Task<bool> AskPeersAsync(RevisionId first, RevisionId last, Func<List<RevisionCopy>, Task<bool>> isEnough)
    {
        var urls = membership.Current.Members.Remove(self).Values.SelectMany(static peer => peer.PeerUrls);
        var request = new PieceRequest(new WalMetadata(self, membership.ClusterId), IsForEntries: false, first, last)
        {
            History = history.Own,
        };
        return request.AskAsync(urls, inquiry, options, (sent, _) => isEnough(sent), CancellationToken.None);
    }

    /// <summary>Repairs one place after the other, up to the first that fails.</summary>
    /// <param name="places">The places.</param>
    /// <param name="failedBefore">Those whose values are not in the WAL. They come last, so that they hold up no others.</param>
    public async Task<Round> RepairAsync(IEnumerable<Damage> places, List<Damage> failedBefore)
    {
        List<Damage> repaired = [];
        foreach (var place in places.OrderBy(failedBefore.IndexOf).ToList())
        {
            var missing = await RepairLeafAsync(place, searchesLog: !failedBefore.Contains(place));
            if (missing is not [])
            {
                return new Round(repaired, place, NeedsSnapshot: missing is null);
            }

            repaired.Add(place);
        }

        return new Round(repaired, Failed: null, NeedsSnapshot: false);
    }

    private void Keep(long offset, byte[] pages)
    {
        if (Interlocked.Increment(ref _keptCount) <= KeptLeavesMax)
        {
            directory.Repairs.KeepDamagedPages(offset, pages);
        }
    }

    /// <summary>Asks each source once. Returns the values that are still missing, or null if only a snapshot helps.</summary>
    private async Task<IReadOnlyList<RevisionId>?> RepairLeafAsync(Damage leaf, bool searchesLog)
    {
        var copies = new Dictionary<RevisionId, byte[]>();
        IReadOnlyList<RevisionId>? missing = null;
        await IsOverAsync(static () => []);
        if (missing is [var first, ..])
        {
            var last = missing[^1];
            var isOver = await AskPeersAsync(first, last, sent => IsOverAsync(() => sent));
            if (!isOver && searchesLog)
            {
                await IsOverAsync(() => directory.Pieces.RecoverRevisions(first, last)); // Last, since it reads the whole WAL.
            }
        }

        return missing;

        async Task<bool> IsOverAsync(Func<IReadOnlyList<RevisionCopy>> read)
        {
            await options.Threads.Run(() =>
            {
                try
                {
                    foreach (var copy in read().Where(copy => missing?.Contains(copy.Id) == true))
                    {
                        copies[copy.Id] = copy.Value;
                    }

                    missing = directory.Backend.RepairInPlace(leaf, copies, Keep);
                }
                catch (IOException)
                {
                    missing = null; // A snapshot goes to other blocks, and logs it if that fails too.
                }
            });
            return missing is not [_, ..];
        }
    }

    /// <summary>What <see cref="RepairAsync"/> has done, and where it has ended.</summary>
    internal sealed record Round(List<Damage> Repaired, Damage? Failed, bool NeedsSnapshot);
}
