using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Disk.Repair;
using Netcd.Raft.Log;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Repair;

/// <summary>Takes the steps of the <see cref="RepairTable"/> for a member that damage keeps from starting.</summary>
/// <remarks>It changes no file before it knows a source: the member's own log, or its peers.</remarks>
internal sealed class StartRepair(
    MemberOptions options, IFileSystem files, DataDirectoryOptions directory, IClusterInquiry inquiry, TimeProvider time, ILogger logger)
{
    /// <summary>For how many election timeouts it waits in silence. The peers may be starting too, and a read error may pass.</summary>
    public const int PatienceTimeouts = 10;

    private const string RecoveryHint = "If they stay damaged or are lost, empty no data directory. "
        + "\"netcdctl recover\" finds the newest copy, and gives the steps.";

    private readonly RepairFiles _repairs = new(files, directory);
    private readonly IntactPieces _pieces = new(files, directory);
    private readonly HashSet<DamagedPart> _patched = [];
    private bool _hasPassed; // Whether a read error has. The next one counts as damage.
    private bool _isLastTry; // Only after a patch may a start find another file damaged.

    /// <summary>Starts a member, with a plan if it needs its peers. An unfinished repair continues whatever the flags say.</summary>
    /// <exception cref="MemberStartException">The repair is not possible now.</exception>
    public async Task<T> RunAsync<T>(Func<RepairPlan?, Task<T>> start, CancellationToken cancellationToken)
    {
        var plan = _repairs.ReadNote() is { } note ? await ResumeAsync(note, cancellationToken) : null;
        while (true)
        {
            try
            {
                return await start(plan);
            }
            catch (Exception failure) when (options.Repairs && !_isLastTry && DamageOf(failure) is { } damage)
            {
                if (MayForce() || !RepairPeers.Exist(files, options))
                {
                    throw;
                }

                var description = damage.Describe();
                MemberLog.FoundDamage(logger, description);
                plan = await RepairAsync(_repairs.ReadNote(), failure, damage, $"damage in {description}", cancellationToken);
            }
        }
    }

    /// <summary>A flag that is left over prevents no repair.</summary>
    private bool MayForce() => options.ForceNewCluster
        && ((options.ForceDespiteQuorum && !new DirectoryReader(files, directory).WasForcedDespiteQuorum)
            || !RepairPeers.HaveJoined(files, options));

    private Damage? DamageOf(Exception failure) => failure is MemberStartException { Outvoting: { } finding }
        ? new Damage(DamagedPart.Backend, options.DataDirectory, Offset: null, finding)
        : DamageReports.Behind(failure);

    private async Task<RepairPlan?> ResumeAsync(RepairNote note, CancellationToken cancellationToken)
    {
        var cause = $"The repair of {options.DataDirectory} is not finished.";
        if (!MayForce())
        {
            return await RepairAsync(note, failure: null, damage: null, cause, cancellationToken);
        }

        using var remains = new Remains(files, directory);
        return note.Stage == RepairStage.DropLog && !remains.HasFilesAside
            ? null
            : throw new MemberStartException($"{cause} --force-new-cluster needs intact data. \"netcdctl recover\" gives the steps.");
    }

    /// <summary>Returns null if the member starts as usual. Without damage, it continues what the note says.</summary>
    private async Task<RepairPlan?> RepairAsync(
        RepairNote? note, Exception? failure, Damage? damage, string cause, CancellationToken cancellationToken)
    {
        using var locked = _repairs.Lock();
        using var remains = new Remains(files, directory);

        // A log that db is ahead of reads well, but has lost its end.
        var isLogLost = note is { Stage: not RepairStage.FetchState }
            || (damage is { Part: DamagedPart.Wal, Offset: null } && failure is DataDirectoryException);
        var marker = isLogLost ? null : remains.FindLogStart(options.Memory.ReplayBytesMax);
        var tail = isLogLost || marker is not null ? null : remains.FindIntactTail(options.Memory.ReplayBytesMax);
        var logStart = marker ?? tail?.Start;
        var urls = note is { Identity: not null } ? note.PeerUrls : RepairPeers.ListUrls(remains, options);
        var owner = new RepairOwnerCheck(remains, options);
        var history = new DirectoryReader(files, directory).History;
        await using var probe = new RepairProbe(urls, owner, _pieces, inquiry, options)
        {
            Identity = note?.Identity ?? remains.Identity,
            History = history,
        };
        var trustsLog = logStart is not null && owner.CheckLoggedName() is null && failure is not MemberStartException { Outvoting: { } };
        var isNewAttempt = damage is not null && _patched.Count == 0;
        var found = new RepairFindings
        {
            Mistake = owner.CheckFiles(probe.Identity),
            History = history,
            IsIntact = HasPassed(damage),
            IsExhausted = isNewAttempt && _repairs.IsExhausted(time.GetUtcNow()),
            MayPass = damage is { UnreadableBytes: > 0 },
            CanReplay = trustsLog && logStart == EntryId.Zero && probe.Identity is not null,
            LogStart = logStart?.Index,
            IsBegun = damage is null && remains.HasFilesAside,
            NameMismatch = owner.CheckLoggedName(),
            OwnUrlProblem = owner.CheckLoggedUrls(),
        };
        if (RepairTable.Choose(found).Step == RepairStep.Wait && trustsLog && note is null && damage is not null
            && !_patched.Contains(damage.Part))
        {
            probe.Backend = damage.Part == DamagedPart.Backend ? BackendPatch.Begin(files, directory) : null;
            probe.Log = damage.Part == DamagedPart.Wal && tail is not null ? BeginLogPatch(remains, tail) : null;
        }

        (var step, found) = await AwaitStepAsync(probe, found, damage, cause, cancellationToken);
        if (step == RepairStep.None)
        {
            _hasPassed = true;
            return null;
        }

        if (isNewAttempt)
        {
            _repairs.CountAttempt(time.GetUtcNow());
        }

        var self = probe.Identity!; // Every other step needs it.
        _isLastTry = damage is not null && step != RepairStep.Patch;
        switch (step)
        {
            case RepairStep.Replay:
                SetAside(new RepairNote(RepairStage.FetchState, self, urls));
                _repairs.Finish(RepairStage.FetchState);
                MemberLog.RepairReplays(logger);
                return null;
            case RepairStep.Patch:
                probe.Backend?.Write(_repairs.KeepDamagedPages);
                ReplaceLog(probe.Log?.Finish(), self);
                _patched.Add(damage!.Part); // Only new damage is patched.
                MemberLog.RepairHasPatched(logger, probe.Log is null ? "db" : "the WAL");
                return null;
            case RepairStep.FetchState when found.Peers is { } peers:
                SetAside(new RepairNote(RepairStage.FetchState, self, peers.Urls));
                ReplaceLog(tail, self);
                MemberLog.RepairFetchesState(logger);
                return new RepairPlan(RepairStage.FetchState, self, peers.Members, peers.Survey) { LogStart = logStart ?? default };
            case RepairStep.FetchLog when found.Peers is { } peers:
                if (damage is not null || note?.Stage != RepairStage.FetchLog)
                {
                    SetAside(new RepairNote(RepairStage.DropLog, self, peers.Urls));
                    _repairs.SetLogAside();
                    _repairs.Write(new RepairNote(RepairStage.FetchLog, self, peers.Urls));
                }

                MemberLog.RepairFetchesLog(logger);
                return new RepairPlan(RepairStage.FetchLog, self, peers.Members, peers.Survey);
            default:
                throw new UnreachableException($"A start cannot take the step {step}.");
        }
    }

    /// <summary>Asks the peers until the table has a step that neither waits nor refuses.</summary>
    private async Task<(RepairStep, RepairFindings)> AwaitStepAsync(
        RepairProbe probe, RepairFindings found, Damage? damage, string cause, CancellationToken cancellationToken)
    {
        var startedAt = time.GetTimestamp();
        var (step, reason) = RepairTable.Choose(found);
        for (string? logged = null; step == RepairStep.Wait;)
        {
            var isOverdue = time.GetElapsedTime(startedAt) >= PatienceTimeouts * options.ElectionTimeout;
            found = found with { IsOverdue = isOverdue, MayPass = found.MayPass && !isOverdue };
            found = await probe.AskAsync(found, cancellationToken) with { IsIntact = HasPassed(damage) };
            (step, reason) = RepairTable.Choose(found);
            if (step != RepairStep.Wait || (isOverdue && !options.RestartsForRepair))
            {
                break;
            }

            if (isOverdue && reason != logged)
            {
                MemberLog.RepairWaits(logger, cause, reason, RecoveryHint);
                logged = reason;
            }

            await Task.Delay(options.ElectionTimeout / (isOverdue ? 1 : 4), time, cancellationToken);
        }

        var next = step == RepairStep.Wait ? $" Then start this one again. {RecoveryHint}" : "";
        return step is RepairStep.Wait or RepairStep.Refuse
            ? throw new MemberStartException($"{cause} The member cannot repair itself: {reason}.{next}") { IsRepairRefused = true }
            : (step, found);
    }

    private bool HasPassed(Damage? damage) => !_hasPassed && damage is not null && _repairs.HasPassed(damage);

    private LogPatch? BeginLogPatch(Remains remains, IntactTail tail)
    {
        var hasMembers = RepairPeers.ReadView(remains).Features.StoresRaftState;
        var snapshot = remains.Snapshot;
        return LogPatch.Begin(tail, snapshot?.Id ?? EntryId.Zero, hasMembers ? snapshot : null, _pieces, 2 * options.Memory.ReplayBytesMax);
    }

    private void SetAside(RepairNote note)
    {
        _repairs.Write(note);
        _repairs.SetStateAside();
    }

    private void ReplaceLog(IntactTail? tail, WalMetadata self)
    {
        if (tail is not null)
        {
            _repairs.ReplaceLog(tail, self);
        }
    }
}
