using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Disk.Repair;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Repair;
using Netcd.Server.State;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>Patches what keeps a member from starting, or sets it aside and plans how it gets that back (decision 72).</summary>
/// <remarks>It changes no file before it knows a source: the member's own log, or peers that run.</remarks>
internal sealed class StartRepair(
    MemberOptions options, IFileSystem files, DataDirectoryOptions directory, IClusterInquiry inquiry, TimeProvider time, ILogger logger)
{
    /// <summary>For how many election timeouts it waits for peers, which may be starting too.</summary>
    private const int PatienceTimeouts = 10;

    private readonly RepairFiles _repairs = new(files, directory);
    private readonly SoundPieces _pieces = new(files, directory);
    private readonly HashSet<DamagedPart> _patched = [];
    private int _begun;
    private bool _isOutvoted; // Then the own log may be what is wrong.

    /// <summary>Whether damage may begin a repair. After a patch, the next start may find another file damaged.</summary>
    public bool MayBegin => options is { Repairs: true, ForceNewCluster: false } && _begun == _patched.Count;

    /// <summary>Continues an unfinished repair, whatever the flags say. Returns null if the member starts as usual.</summary>
    /// <exception cref="MemberStartException">The repair is not possible now.</exception>
    public async Task<RepairPlan?> ResumeAsync(CancellationToken cancellationToken)
    {
        if (_repairs.ReadNote() is not { } note)
        {
            return null;
        }

        var cause = $"The repair of {options.DataDirectory} is not finished.";
        if (!options.ForceNewCluster)
        {
            return await RunAsync(note.Step, note, cause, part: null, cancellationToken);
        }

        using var remains = new Remains(files, directory);
        return note.Step == RepairStep.DropLog && !remains.HasFilesAside
            ? null
            : throw new MemberStartException($"{cause} Use --force-new-cluster on a sound member.");
    }

    /// <summary>Begins to repair what a start has failed at. Returns null if the member starts as usual.</summary>
    /// <param name="failure">Why the start has failed.</param>
    /// <param name="damage">The damage behind it.</param>
    /// <param name="cancellationToken">Cancels the wait for peers.</param>
    /// <exception cref="MemberStartException">The repair is not possible now.</exception>
    public Task<RepairPlan?> BeginAsync(Exception failure, Damage damage, CancellationToken cancellationToken)
    {
        var note = _repairs.ReadNote();
        _begun++;
        _isOutvoted = failure is MemberStartException { Outvoting: not null };

        // A log that db is ahead of reads well, but has lost its end.
        var isLogLost = note?.Step == RepairStep.FetchLog
            || (damage is { Part: DamagedPart.Wal, Offset: null } && failure is DataDirectoryException);
        var description = damage.Describe();
        MemberLog.FoundDamage(logger, description);
        var step = isLogLost ? RepairStep.DropLog : RepairStep.FetchState;
        return RunAsync(step, note, failure.Message, damage.Part, cancellationToken);
    }

    /// <summary>Whether the member has or had peers. A single one is left as it is, for its operator.</summary>
    public bool HasPeers()
    {
        using var remains = new Remains(files, directory);
        return _repairs.ReadNote() is not null || (!remains.WasForced && RepairPeers.ListUrls(remains, options).Count > 0);
    }

    private async Task<RepairPlan?> RunAsync(
        RepairStep step, RepairNote? note, string cause, DamagedPart? part, CancellationToken cancellationToken)
    {
        var isNewAttempt = part is not null && _patched.Count == 0;
        using var locked = _repairs.Lock();
        var found = Examine(step, note);
        var (identity, urls, logStart, tail, owner) = found;
        Require(owner.CheckFiles(identity), cause);
        if (logStart == EntryId.Zero && !_isOutvoted && identity is { } self && owner.CheckLoggedName() is null)
        {
            SetAside(new RepairNote(RepairStep.FetchState, self, urls), cause, isNewAttempt);
            _repairs.Finish(RepairStep.FetchState);
            MemberLog.RepairReplays(logger);
            return null;
        }

        StartPatcher? patcher = null;
        StartPatcher? Plan(WalMetadata? member) =>
            patcher = note is null && part is { } damaged ? PlanPatch(found with { Identity = member }, damaged) : null;
        var isBegun = part is null && found.HasFilesAside;
        if (await AwaitPeersAsync(found, Plan, isBegun, cause, cancellationToken) is not var (peers, keepsLog))
        {
            CountAttempt(cause, isNewAttempt);
            patcher!.Write(_repairs); // Only a patcher ends the wait without peers.
            _patched.Add(part!.Value);
            MemberLog.RepairHasPatched(logger, part == DamagedPart.Wal ? "the WAL" : "db");
            return null;
        }

        var survey = peers.Survey;
        if (ClusterCompatibility.ChooseDialect(survey.ClusterVersions, options.Dialect) == Dialect.Etcd23)
        {
            throw Refusal(cause, "a cluster of version 2.3 has no means for it");
        }

        if (keepsLog)
        {
            SetAside(new RepairNote(RepairStep.FetchState, peers.Identity, peers.Urls), cause, isNewAttempt);
            if (tail is not null)
            {
                _repairs.ReplaceLog(tail, peers.Identity);
            }

            MemberLog.RepairFetchesState(logger);
            return new RepairPlan(RepairStep.FetchState, peers.Identity, peers.Members, survey) { LogStart = logStart.GetValueOrDefault() };
        }

        if (step != RepairStep.FetchLog)
        {
            await RequireNoTwinAsync(peers, cause, cancellationToken);
            SetAside(new RepairNote(RepairStep.DropLog, peers.Identity, peers.Urls), cause, isNewAttempt);
            _repairs.Write(new RepairNote(RepairStep.FetchLog, peers.Identity, peers.Urls));
        }
        else if (found.HasPolledInVain)
        {
            RequireAllVoters(peers, cause);
        }

        MemberLog.RepairFetchesLog(logger);
        return new RepairPlan(RepairStep.FetchLog, peers.Identity, peers.Members, survey);
    }

    private Findings Examine(RepairStep step, RepairNote? note)
    {
        using var remains = new Remains(files, directory);
        var start = step == RepairStep.FetchState ? remains.FindLogStart(options.Memory.ReplayBytesMax) : null;
        var tail = step == RepairStep.FetchState && start is null ? remains.FindSoundTail(options.Memory.ReplayBytesMax) : null;
        var urls = note is { Identity: not null } ? note.PeerUrls : RepairPeers.ListUrls(remains, options);
        return new Findings(note?.Identity ?? remains.Identity, urls, start ?? tail?.Start, tail, new RepairOwnerCheck(remains, options))
        {
            Snapshot = tail is null ? null : remains.FindSnapshotMetadata(),
            MarkerHasMembers = tail is not null
                && AppliedState.Load(remains.FindSnapshot()?.Data, readBackend: null).Cluster.View.Features.StoresRaftState,
            HasFilesAside = remains.HasFilesAside,
            HasPolledInVain = remains is { HasLogAside: true, IsLogUsed: false },
        };
    }

    /// <summary>Returns null if the damage is of a kind that pieces do not mend.</summary>
    private StartPatcher? PlanPatch(Findings found, DamagedPart part)
    {
        if (found is not { Identity: { } self, LogStart: not null } || _isOutvoted || _patched.Contains(part)
            || found.Owner.CheckLoggedName() is not null)
        {
            return null;
        }

        var patcher = new StartPatcher(self, found.Urls, _pieces, inquiry, options)
        {
            Backend = part == DamagedPart.Backend ? BackendPatch.Begin(files, directory) : null,
            Log = part == DamagedPart.Wal && found.Tail is { } tail
                ? LogPatch.Begin(
                    tail, found.Snapshot?.Id ?? EntryId.Zero, found.MarkerHasMembers ? found.Snapshot : null, _pieces,
                    2 * options.Memory.ReplayBytesMax)
                : null,
        };
        return patcher is { Backend: null, Log: null } ? null : patcher;
    }

    /// <summary>
    /// Waits for the pieces of a patch, and then returns null. Or else for one sound netcd if the log is sound. Otherwise, and among
    /// etcds, the log must go: that takes a quorum.
    /// </summary>
    private async Task<(RepairPeers Peers, bool KeepsLog)?> AwaitPeersAsync(
        Findings found, Func<WalMetadata?, StartPatcher?> plan, bool isBegun, string cause, CancellationToken cancellationToken)
    {
        var patcher = plan(found.Identity);
        await using var serving = found.Identity is { } self && options.ServePieces is { } serve
            ? await serve(new PieceSource(_pieces, self.Cluster, static _ => true, options.Threads).ServeAsync)
            : null;
        var patience = PatienceTimeouts * options.ElectionTimeout;
        var startedAt = time.GetTimestamp();
        RepairPeers? peers;
        do
        {
            // In this order, a peer that has just started is asked for pieces before it is asked for more.
            peers = await RepairPeers.AskAsync(found.Urls, found.Identity, options, inquiry, cancellationToken);
            if (peers is { Self.IsEmpty: false })
            {
                Require(found.Owner.Check(peers), cause);
                if (found.Identity is null)
                {
                    patcher ??= plan(peers.Identity); // The head of the log is damaged, and the peers know who this is.
                }
            }

            if (patcher is not null && await patcher.TryCollectAsync(cancellationToken))
            {
                return null;
            }

            if (peers is { Self.IsEmpty: false })
            {
                var sources = peers.Survey.Peers.Where(peer => isBegun || peer.Status is not { IsStateDamaged: true }).ToList();
                var senders = sources.FindAll(peer => found.LogStart is not null && peer.Status is { SendsRepairs: true });
                if (senders.Exists(peer => isBegun || !(peer.Status?.CommitIndex < found.LogStart?.Index)))
                {
                    return (peers, KeepsLog: true);
                }

                if (senders.Count == 0 && peers.AreQuorum && sources.Count > 0) // A sender that is behind will catch up.
                {
                    return (peers, KeepsLog: false);
                }
            }

            await Task.Delay(options.ElectionTimeout / 4, time, cancellationToken);
        }
        while (time.GetElapsedTime(startedAt) < patience + (patcher is null ? TimeSpan.Zero : options.RestartDelayMax));

        throw Refusal(cause, DescribeLack(found, peers));
    }

    private static string DescribeLack(Findings found, RepairPeers? peers) => peers switch
    {
        null when found.Owner.CheckLoggedName() is { } mismatch => mismatch,
        { Self.IsEmpty: true } =>
            $"the other members do not list it, so it was removed{(found.Identity is null ? ", or had another name or URL" : "")}. "
            + "To add it again, move its data directory and its log away, and start it with --rejoin",
        { Survey.Peers: [_, ..] running } when running.All(static peer => peer.Status is { IsStateDamaged: true }) =>
            "every member that responds is damaged too. Start a sound one, or wait until they have repaired themselves. If none is "
            + "left, restore a backup",
        { Survey.Peers: [_, ..] running } when running.All(peer => peer.Status?.CommitIndex < found.LogStart?.Index) =>
            "every member that responds is too far behind. Start the others, even if they are damaged too, and then this member",
        { CanBeQuorum: false } =>
            "that takes a quorum without it, and the other voter alone is none. Restart that one with --force-new-cluster. Then move "
            + "this member's data directory and its log away, and start it with --rejoin",
        _ => $"that takes {(found.LogStart is null ? "" : "another running netcd, or ")}a quorum without it, and too few members of its "
            + $"cluster respond at {string.Join(", ", found.Urls)}. Start them, and then this member",
    };

    /// <summary>
    /// The poll needs every voter. One that has lost its log responds only once it has set that aside, so none can wait for all before.
    /// Instead, a poll in vain is undone.
    /// </summary>
    private void RequireAllVoters(RepairPeers peers, string cause)
    {
        if (!peers.Silent.IsEmpty)
        {
            _repairs.Write(new RepairNote(RepairStep.DropLog, peers.Identity, peers.Urls));
            _repairs.PutBack();
            var urls = peers.Silent.SelectMany(static peer => peer.PeerUrls);
            throw Refusal(
                cause,
                $"that takes every other voter, and none responds at {string.Join(", ", urls)}. "
                + "Its files are back in place. Start those members, or remove them from the cluster, and then start this one");
        }
    }

    /// <summary>A stale copy of a member that runs elsewhere looks like one that has lost entries.</summary>
    private async Task RequireNoTwinAsync(RepairPeers peers, string cause, CancellationToken cancellationToken)
    {
        foreach (var url in peers.Members.Single(member => member.Id == peers.Identity.Member).PeerUrls)
        {
            if ((await inquiry.GetMembersAsync(url, options.ElectionTimeout, cancellationToken))?.Id == peers.Identity.Cluster)
            {
                throw Refusal(cause, $"member {peers.Identity.Member} already runs at {url}");
            }
        }
    }

    private void CountAttempt(string cause, bool isNewAttempt)
    {
        if (isNewAttempt && !_repairs.TryBegin(time.GetUtcNow()))
        {
            throw Refusal(cause, RepairFiles.TooManyAttempts);
        }
    }

    private void SetAside(RepairNote note, string cause, bool isNewAttempt)
    {
        CountAttempt(cause, isNewAttempt);
        _repairs.Write(note);
        _repairs.SetStateAside();
        if (note.Step == RepairStep.DropLog)
        {
            _repairs.SetLogAside();
        }
    }

    private static void Require(string? problem, string cause)
    {
        if (problem is not null)
        {
            throw Refusal(cause, problem);
        }
    }

    private static MemberStartException Refusal(string cause, string reason) =>
        new($"{cause} The member cannot repair itself: {reason}.") { IsRepairRefused = true };

    /// <summary>What the files tell. The log is sound from <c>LogStart</c> on, if that is not null.</summary>
    private sealed record Findings(
        WalMetadata? Identity, IReadOnlyList<string> Urls, EntryId? LogStart, SoundTail? Tail, RepairOwnerCheck Owner)
    {
        /// <summary>The newest sound snapshot, if there is a <c>Tail</c>.</summary>
        public SnapshotMetadata? Snapshot { get; init; }

        /// <summary>Whether the cluster's version stores the members of that snapshot in the WAL too.</summary>
        public bool MarkerHasMembers { get; init; }

        public bool HasFilesAside { get; init; }

        public bool HasPolledInVain { get; init; }
    }
}
