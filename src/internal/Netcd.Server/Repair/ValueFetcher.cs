using Netcd.Disk;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Repair;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Options;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Repair;

/// <summary>Repairs one damaged leaf of <c>db</c> in place while the member serves, with values from its peers or its WAL.</summary>
internal sealed class ValueFetcher(
    MemberId self, DataDirectory directory, ClusterMembership membership, IClusterInquiry inquiry, MemberOptions options)
{
    /// <summary>Asks each source once. Returns the values that are still missing, or null if only a snapshot helps.</summary>
    public async Task<IReadOnlyList<RevisionId>?> MendAsync(Damage leaf, bool searchesLog)
    {
        var copies = new Dictionary<RevisionId, byte[]>();
        IReadOnlyList<RevisionId>? missing = null;
        await IsOverAsync(static () => []);
        if (missing is [var first, ..])
        {
            var last = missing[^1];
            var urls = membership.Current.Members.Remove(self).Values.SelectMany(static peer => peer.PeerUrls);
            var request = new PieceRequest(new WalMetadata(self, membership.ClusterId), IsForEntries: false, first, last);
            var isOver = await request.AskAsync(urls, inquiry, options, (sent, _) => IsOverAsync(() => sent), CancellationToken.None);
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

                    missing = directory.Backend.Mend(leaf, copies, directory.Repairs.KeepDamagedPages);
                }
                catch (IOException)
                {
                    missing = null; // A snapshot goes to other blocks, and logs it if that fails too.
                }
            });
            return missing is not [_, ..];
        }
    }
}
