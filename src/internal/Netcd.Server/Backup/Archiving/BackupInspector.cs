using Microsoft.Extensions.Logging;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Looks for lost and damaged objects in a writer's timeline, and says when only a new base can help.</summary>
/// <remarks>
/// It outlives the writer's claims, so a leader that changes often neither lists nor saves more. Damage is tied to the base that it
/// affects. So it costs one new base, whoever finds it and however often.
/// </remarks>
internal sealed class BackupInspector(ArchiveStore archive, ArchiveOptions options, TimeProvider time, ILogger logger)
{
    /// <summary>Six hours: the checks between two of the whole timeline, and the most between two repairs.</summary>
    private const int LongIntervals = 72;

    private readonly Deadline _check = new(time);
    private readonly Deadline _fullCheck = new(time);
    private readonly Backoff _repair = new(
        time, options.IntegrityInterval, options.IntegrityInterval * LongIntervals, calmTime: TimeSpan.FromDays(1));

    private HashSet<string> _reported = [];
    private Task _job = Task.CompletedTask;
    private DateTimeOffset? _lastVerification;
    private volatile Tuple<BaseName, string>? _broken;
    private volatile string? _otherDamage;
    private volatile int _losses;

    /// <summary>An agent has none, since it restores its backup.</summary>
    public DailyReading? Reading { get; init; }

    public bool IsDue => _job.IsCompleted && (_check.IsDue || Reading is { IsDue: true });

    /// <summary>Adds what it knows to the status of a chain's writer.</summary>
    public ArchiveStatus AddTo(ArchiveStatus status, OpenChain? chain) => status with
    {
        NeedsBase = FindDamage(chain) is not null,
        Damage = FindDamage(chain) ?? (chain is null ? null : _otherDamage),
        LastReadingMs = Reading?.LastMs,
        Losses = _losses,
    };

    public bool IsRepairDue(OpenChain chain) => FindDamage(chain) is not null && _repair.IsDue;

    /// <summary>An object store that loses every new base gets them ever more rarely.</summary>
    /// <param name="chain">The chain, which still has the base before.</param>
    public void OnBaseSaved(OpenChain chain)
    {
        if (FindDamage(chain) is not null)
        {
            _repair.OnDone();
            _check.Set(TimeSpan.Zero);
        }
    }

    /// <summary>A new verification may have recorded damage, or its end, so the next check is due.</summary>
    public void OnVerifications(IReadOnlyList<Verification> verifications)
    {
        if (verifications.Max(static one => (DateTimeOffset?)one.Time) is { } newest && newest != _lastVerification)
        {
            _lastVerification = newest;
            _check.Set(TimeSpan.Zero);
        }
    }

    /// <summary>Starts the work that is due. No base may be saved until it has ended.</summary>
    public Task Start(OpenChain chain, BaseName newest, IMemberThreads threads, CancellationToken cancellationToken)
    {
        var head = chain.Head;
        var checks = _check.IsDue;
        if (checks)
        {
            _check.Set(options.IntegrityInterval);
        }

        return _job = threads.Run(() =>
        {
            try
            {
                if (checks || Reading?.Step(newest, chain.HistoryStartMs) == true)
                {
                    Check(newest, head, cancellationToken);
                }
            }
            catch (IOException failure)
            {
                MemberLog.ArchiveNotChecked(logger, failure.Message); // That holds up neither segments nor bases.
            }
        });
    }

    private string? FindDamage(OpenChain? chain) => _broken is var (name, damage) && name == chain?.Base?.Name ? damage : null;

    private void Check(BaseName newest, ChainHead head, CancellationToken cancellationToken)
    {
        var readings = new BaseReadings(archive);
        var damage = FindInNewest(newest, head, readings);
        if (damage is not null && _broken?.Item1 != newest)
        {
            MemberLog.ArchiveNeedsBase(logger, damage);
            Count(damage);
        }

        _broken = damage is null ? null : Tuple.Create(newest, damage);
        var isFull = _fullCheck.IsDue;
        if (!isFull && _otherDamage is null && !readings.All.Any(static one => one.IsDamaged))
        {
            return;
        }

        _fullCheck.Set(isFull ? options.IntegrityInterval * LongIntervals : _fullCheck.Left); // Also if it fails halfway.
        var bases = archive.ListBases().Where(name => name.Chain.History == newest.Chain.History).ToList();
        var damages = archive.ListKept().Select(name => readings.FindFault(name) ?? NameCheck.FindLoss(archive, name))
            .Concat(bases.Select(readings.FindFault)).OfType<string>().ToList();
        _otherDamage = damages.FirstOrDefault();
        var losses = isFull ? TimelineIntegrity.Read(archive, ArchiveSpan.TryRead(archive, bases), cancellationToken).Losses : [];
        foreach (var found in damages.Concat(losses).Where(Count))
        {
            MemberLog.ArchiveDamaged(logger, found);
        }

        _reported = isFull ? [.. damages, .. losses] : _reported;
    }

    /// <summary>Returns why the newest base, with the segments after it, does not restore; null if it does.</summary>
    private string? FindInNewest(BaseName newest, ChainHead head, BaseReadings readings)
    {
        var (manifest, loss) = NameCheck.FindInBase(archive, newest);
        loss ??= manifest is null ? null : NameCheck.FindHole(archive, newest.Chain, manifest.Head, head)?.Loss;

        // Another writer may have saved a later base, and let this one expire.
        return loss is not null && archive.ListAllBases() is var listed && !listed.Contains(newest)
            && listed.Any(name => name.Chain == newest.Chain && name.Index > newest.Index)
            ? null
            : loss ?? readings.FindFault(newest);
    }

    /// <summary>Returns whether it is news.</summary>
    private bool Count(string damage)
    {
        if (!_reported.Add(damage))
        {
            return false;
        }

        _losses++;
        return true;
    }
}
