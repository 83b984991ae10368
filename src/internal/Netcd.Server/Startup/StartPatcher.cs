using Netcd.Disk;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Repair;
using Netcd.Raft.Log;
using Netcd.Server.Options;
using Netcd.Server.Repair;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>Collects the pieces that make a damaged <c>db</c> or WAL whole again, from the member's own WAL and from its peers.</summary>
/// <remarks>A peer need not be sound, or able to start. So members heal each other even if all are damaged.</remarks>
internal sealed class StartPatcher(
    WalMetadata identity, IReadOnlyList<string> urls, SoundPieces own, IClusterInquiry inquiry, MemberOptions options)
{
    private readonly HashSet<string> _silent = []; // In this round.
    private RevisionId? _searched; // The start of the last range that the own WAL was searched for.

    public BackendPatch? Backend { get; init; }

    public LogPatch? Log { get; init; }

    /// <summary>Asks for what is still missing. Returns whether nothing is.</summary>
    public async Task<bool> TryCollectAsync(CancellationToken cancellationToken)
    {
        _silent.Clear();
        while (Backend?.Wanted is var (first, last))
        {
            var isNew = _searched != first;
            _searched = first;
            var request = new PieceRequest(identity, IsForEntries: false, first, last);
            if (!(isNew && Backend.TryAdd(own.RecoverRevisions(first, last)))
                && !await AskAsync(request, (copies, _) => Backend.TryAdd(copies), cancellationToken))
            {
                return false;
            }
        }

        while (Log?.Wanted is var (first, last))
        {
            var request = new PieceRequest(identity, IsForEntries: true, new((long)first, Sub: 0), new((long)last, Sub: 0));
            if (!await AskAsync(request, (_, entries) => Log.TryAdd(entries), cancellationToken))
            {
                return false;
            }
        }

        return true;
    }

    public void Write(RepairFiles repairs)
    {
        Backend?.Write(repairs.KeepDamagedPages);
        if (Log is not null)
        {
            repairs.ReplaceLog(Log.Finish(), identity);
        }
    }

    private async Task<bool> AskAsync(
        PieceRequest request, Func<List<RevisionCopy>, List<Entry>, bool> tryAdd, CancellationToken cancellationToken)
    {
        foreach (var url in urls.Where(url => !_silent.Contains(url)))
        {
            var response = await inquiry.GetPiecesAsync(url, request.Encode(), 2 * options.ElectionTimeout, cancellationToken);
            var (revisions, entries) = PieceRequest.DecodeResponse(response);
            if (response is null)
            {
                _silent.Add(url);
            }
            else if (tryAdd(revisions, entries))
            {
                return true;
            }
        }

        return false;
    }
}
