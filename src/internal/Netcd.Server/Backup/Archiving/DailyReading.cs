using Microsoft.Extensions.Logging;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Logging;
using Netcd.Server.Options;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Reads one base a day and compares its checksums: by turns the newest, and the kept point that has waited longest.</summary>
/// <remarks>
/// Each step holds one part in memory, and pauses afterwards. The time and the progress are in the backup, so the next writer neither
/// repeats a reading nor begins it again.
/// </remarks>
internal sealed class DailyReading(ArchiveStore archive, ArchiveOptions options, TimeProvider time, ILogger logger)
{
    private const int PartsPerRecord = 16;
    private const long IntervalMs = 24 * 3600_000;

    /// <summary>Another writer may read meanwhile, and the system clock may be set.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromHours(1);

    private readonly Deadline _step = new(time);
    private (BaseName Name, int Parts, int Next)? _current;
    private long _lastMs;

    public bool IsDue => _step.IsDue;

    /// <summary>When the last reading has ended, in Unix time; 0 if none is known. Any thread.</summary>
    public long LastMs => Volatile.Read(ref _lastMs);

    /// <summary>Takes one step, and blocks. Returns whether a reading has ended.</summary>
    /// <exception cref="IOException">The object store has failed. A later step tries again.</exception>
    public bool Step(BaseName newest, long historyStartMs)
    {
        _step.Set(options.IntegrityInterval);
        if ((_current ??= Choose(newest, historyStartMs)) is not var (name, parts, next))
        {
            return false;
        }

        string? fault = null;
        try
        {
            if (next < parts)
            {
                archive.Read(name.PartName(next++));
            }
        }
        catch (ArchiveException damage)
        {
            fault = damage.Message;
        }

        if (fault is not null || next >= parts)
        {
            End(name, fault);
            return true;
        }

        _current = (name, parts, next);
        if (next % PartsPerRecord == 0)
        {
            new BaseReadings(archive).Add(new BaseReading(name, archive.NowMs, IsRestore: false) { NextPart = next }, fault: "");
        }

        _step.Set(options.UploadInterval);
        return false;
    }

    private (BaseName, int, int)? Choose(BaseName newest, long historyStartMs)
    {
        var readings = new BaseReadings(archive);
        var own = readings.All.Where(static one => !one.IsRestore).ToList();
        var last = own.Find(static one => one.NextPart is null);
        Volatile.Write(ref _lastMs, last?.TimeMs ?? 0);
        if (own is [{ NextPart: { } next } begun, ..] && Open(begun.Base, next) is { } continued)
        {
            return continued;
        }

        var leftMs = IntervalMs - (last is null ? Math.Abs(archive.NowMs - historyStartMs) : readings.AgeOf(last));
        if (leftMs > 0)
        {
            _step.Set(TimeSpan.FromMilliseconds(Math.Min(leftMs, WaitMax.TotalMilliseconds)));
            return null;
        }

        var kept = last is { Base.KeptAs: null } ? readings.ChooseKept(archive.ListKept(), forRestore: false) : null;
        return Open(kept ?? newest, next: 0);
    }

    private (BaseName, int, int)? Open(BaseName name, int next) =>
        archive.FindUsable([name], onFault: static _ => { }) is var (_, manifest) ? (name, manifest.Parts, next) : null;

    private void End(BaseName name, string? fault)
    {
        if (fault is not null && !(name.KeptAs is null ? archive.ListAllBases() : archive.ListAllKept()).Contains(name))
        {
            _current = null; // It has expired meanwhile.
            return;
        }

        var reading = new BaseReading(name, archive.NowMs, IsRestore: false) { IsDamaged = fault is not null };
        _current = fault is null ? (name, Parts: 0, Next: 0) : _current; // If the record fails, only that is repeated.
        new BaseReadings(archive).Add(reading, fault ?? "");
        _current = null;
        Volatile.Write(ref _lastMs, reading.TimeMs);
        _step.Set(WaitMax);
        if (fault is null)
        {
            MemberLog.ArchiveBaseRead(logger, name.ManifestName);
        }
    }
}
