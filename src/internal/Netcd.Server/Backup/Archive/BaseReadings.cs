namespace Netcd.Server.Backup.Archive;

/// <summary>The <see cref="BaseReading">readings</see> in a backup, as one listing has found them. Every call blocks.</summary>
public sealed class BaseReadings
{
    /// <summary>A record outlives its base for so long, since it also says when the next reading is due.</summary>
    private const long OutlivesBaseMs = 2 * 24 * 3600_000;

    private readonly ArchiveStore _archive;

    public BaseReadings(ArchiveStore archive)
    {
        _archive = archive;
        All = [.. archive.Objects.List(BaseReading.Folder, after: "").Select(BaseReading.Parse).OfType<BaseReading>().OrderBy(AgeOf)];
    }

    /// <summary>Newest first. The time of a clock that was ahead counts as long ago, or it would stop the readings.</summary>
    internal IReadOnlyList<BaseReading> All { get; }

    /// <summary>Returns the damage that was found in a base; null for none. Good checksums do not outweigh a failed restore.</summary>
    public string? FindFault(BaseName name)
    {
        var ended = All.Where(one => one.Base == name && one.NextPart is null).ToList();
        var failed = ended.Take(1).Concat(ended.Where(static one => one.IsRestore).Take(1)).FirstOrDefault(static one => one.IsDamaged);
        try
        {
            return failed is null ? null : _archive.Read($"{failed}", static input => input.ReadString());
        }
        catch (ArchiveException)
        {
            return null; // One that is damaged, replaced, or has a former key, proves nothing.
        }
    }

    /// <summary>Returns the kept point that has waited longest for a restore, or for any reading. It must have this key.</summary>
    public BaseName? ChooseKept(IEnumerable<BaseName> kept, bool forRestore) => _archive.FindUsable(
        kept.OrderByDescending(name => All.FirstOrDefault(one => one.Base == name && (one.IsRestore || !forRestore)) is { } last
            ? AgeOf(last)
            : long.MaxValue),
        onFault: static _ => { })?.Name;

    /// <summary>Records the result of a restore.</summary>
    /// <param name="name">The base or the kept point.</param>
    /// <param name="fault">What has failed; null for nothing.</param>
    public void AddRestore(BaseName name, string? fault) =>
        Add(new BaseReading(name, _archive.NowMs, IsRestore: true) { IsDamaged = fault is not null }, fault ?? "");

    /// <summary>Stores a record, and deletes those that are of no more use if the object store allows that.</summary>
    internal void Add(BaseReading added, string fault)
    {
        _archive.Objects.TryCreate($"{added}", _archive.Seal($"{added}", bytesHint: 0, output => output.Write(fault)));
        var stored = _archive.ListAllBases().Concat(_archive.ListAllKept()).ToHashSet();
        _archive.TryDelete(All.Where(old => old != added && (IsReplaced(old) || IsOrphan(old))).Select(static old => $"{old}"));

        bool IsReplaced(BaseReading old) => old.IsRestore == added.IsRestore
            && (old.NextPart is not null || (old.Base == added.Base && added.NextPart is null));

        bool IsOrphan(BaseReading old) => !stored.Contains(old.Base) && AgeOf(old) > OutlivesBaseMs;
    }

    internal long AgeOf(BaseReading reading) => Math.Abs(_archive.NowMs - reading.TimeMs);
}
