using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Scheduling;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>Finds out for an emptied voter whether the backup has writes that a candidate lacks. Thread-safe.</summary>
/// <remarks>It reads in the background, so that a slow object store delays no message of a leader. A candidate asks again.</remarks>
internal sealed class CandidateBackupCheck(
    MemberOptions options, ClusterId cluster, IClusterInquiry inquiry, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(2);

    private readonly BackgroundJob _job = new("check of a candidate's backup", JobFailure.IsLogged, time, logger)
    {
        RetryDelay = TimeSpan.FromSeconds(10),
    };

    private readonly Lock _gate = new();
    private (MemberId Candidate, EntryId Last) _allowed;

    /// <summary>Returns whether the backup is known to have nothing after the candidate's last entry.</summary>
    public bool Allows(MemberRecord candidate, EntryId last)
    {
        if (options.Archive is not { } archive || IsAllowed(candidate.Id, last))
        {
            return true;
        }

        if (_job.CanStart())
        {
            _job.Start(() => CheckAsync(archive, candidate, last));
        }

        return false;
    }

    private bool IsAllowed(MemberId candidate, EntryId last)
    {
        using var scope = _gate.EnterScope();
        return _allowed == (candidate, last);
    }

    private async Task CheckAsync(ArchiveOptions archive, MemberRecord candidate, EntryId last)
    {
        if (await PeerStatusReader.FetchAsync(candidate, inquiry, PeerTimeout, CancellationToken.None) is not { } status)
        {
            return;
        }

        try
        {
            var tag = TimelineTag.ReadStatus(status.Netcd, candidate.Id)?.Tag;
            if (await options.Threads.CallAsync(() => ReadEnd(archive, tag)) is { } end && !last.IsAtLeastAsUpToDateAs(end.Id))
            {
                MemberLog.CandidateIsBehindBackup(logger, candidate.Id, end.TimeText);
                _job.RetryLater();
                return;
            }

            using var scope = _gate.EnterScope();
            _allowed = (candidate.Id, last);
        }
        catch (IOException failure)
        {
            MemberLog.CandidateBackupIsUnread(logger, candidate.Id, failure.Message);
            _job.RetryLater();
        }
    }

    /// <summary>A candidate without a tag has been down since before the backup began. The cluster's latest timeline counts then.</summary>
    private ArchivePoint? ReadEnd(ArchiveOptions archive, TimelineTag? tag)
    {
        using var store = ArchiveStore.Open(archive, time);
        var bases = store.ListBases()
            .Where(name => tag is { } own ? name.Chain.History == own.History : name.Chain.Cluster == cluster.Value);
        return ArchiveSpan.Read(store, bases) is [.., var span] ? span.Last
            : tag is { } missing ? throw new ArchiveException($"it lacks that member's history {missing.TimelineId}. Is it mounted?")
            : null;
    }
}
