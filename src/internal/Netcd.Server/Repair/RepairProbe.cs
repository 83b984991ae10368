using System.Collections.Immutable;
using Netcd.Disk;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Repair;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Cluster;
using Netcd.Server.Options;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Repair;

/// <summary>Asks the peers of a member that cannot start, collects the pieces of a patch, and serves its own meanwhile.</summary>
/// <remarks>A peer need not be intact, or able to start. So members heal each other even if all are damaged.</remarks>
internal sealed class RepairProbe(
    IReadOnlyList<string> urls, RepairOwnerCheck owner, IntactPieces own, IClusterInquiry inquiry, MemberOptions options) : IAsyncDisposable
{
    private IAsyncDisposable? _serving;
    private RevisionId? _searched; // The start of the last range that the own WAL was searched for.

    /// <summary>Null until a peer reports it, if the head of the log is damaged.</summary>
    public required WalMetadata? Identity { get; set; }

    public required HistoryId History { get; init; }

    public BackendPatch? Backend { get; set; }

    public LogPatch? Log { get; set; }

    /// <summary>Asks once more, and returns the findings with the responses.</summary>
    public async Task<RepairFindings> AskAsync(RepairFindings found, CancellationToken cancellationToken)
    {
        // In this order, a peer that has just started is asked for pieces before it is asked for more.
        var peers = await RepairPeers.AskAsync(urls, Identity, options, inquiry, cancellationToken);
        found = found with { Peers = peers, Silent = urls, Mistake = peers is { Self.IsEmpty: false } ? owner.Check(peers) : null };
        found = peers is { Self: [var listed, ..] }
            ? found with { OwnUrlProblem = RepairOwnerCheck.CheckUrls(options, listed.PeerUrls) }
            : found;
        Identity ??= peers is { Self.IsEmpty: false } ? peers.Identity : null;
        if (Identity is not { } self || found.Mistake is not null)
        {
            return found;
        }

        if (options.ServePieces is { } serve)
        {
            var source = new PieceSource(own, self.Cluster, request => !request.History.ConflictsWith(History), options.Threads);
            _serving ??= await serve(source.ServeAsync);
        }

        if ((Backend is not null || Log is not null) && await TryCollectAsync(self, cancellationToken))
        {
            return found with { CanPatch = true };
        }

        var probe = new PieceRequest(self, IsForEntries: false, First: default, Last: default).Encode();
        var absent = peers?.Silent.Select(static peer => peer.PeerUrls) ?? urls.Select(static url => ImmutableArray.Create(url));
        var silent = await Task.WhenAll(absent.Select(async peerUrls =>
            (await Task.WhenAll(peerUrls.Select(url => inquiry.GetPiecesAsync(url, probe, options.ElectionTimeout, cancellationToken))))
                .All(static response => response is null) ? peerUrls : []));
        found = found with { Silent = [.. silent.SelectMany(static peerUrls => peerUrls)] };

        // A stale copy of a member that runs elsewhere looks like one that has lost entries.
        var ownUrls = peers is { Self: [var twin, ..] } && (peers.IsLearnerOfEtcds || RepairTable.Choose(found).Step == RepairStep.FetchLog)
            ? twin.PeerUrls
            : [];
        var twins = await new ClusterProbe(inquiry, options.ElectionTimeout, cancellationToken).AskAsync(ownUrls);
        return found with { Twin = twins.Of(self.Cluster).FirstUrl };
    }

    public ValueTask DisposeAsync() => _serving?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>Asks for the pieces that are still missing. Returns whether none is.</summary>
    private async Task<bool> TryCollectAsync(WalMetadata self, CancellationToken cancellationToken)
    {
        while (Backend?.Wanted is var (first, last))
        {
            var isNew = _searched != first;
            _searched = first;
            if (!(isNew && Backend.TryAdd(own.RecoverRevisions(first, last)))
                && !await AskAsync(new PieceRequest(self, IsForEntries: false, first, last), (copies, _) => Backend.TryAdd(copies)))
            {
                return false;
            }
        }

        while (Log?.Wanted is var (first, last))
        {
            var request = new PieceRequest(self, IsForEntries: true, new((long)first, Sub: 0), new((long)last, Sub: 0));
            if (!await AskAsync(request, (_, entries) => Log.TryAdd(entries)))
            {
                return false;
            }
        }

        return true;

        Task<bool> AskAsync(PieceRequest request, Func<List<RevisionCopy>, List<Entry>, bool> tryAdd) =>
            (request with { History = History }).AskAsync(
                urls, inquiry, options, (copies, entries) => Task.FromResult(tryAdd(copies, entries)), cancellationToken);
    }
}
