using Netcd.Disk.Objects;
using Netcd.Server.Backup.Archive;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Backup;

/// <summary>The object store of all clusters of a run. It may fail, be slow, lose responses and ignore conditions.</summary>
internal sealed class SimulatedBucket(Timeline timeline, SimulationRandom random, BackupMistake mistake)
{
    private static readonly TimeSpan LateUploadMax = TimeSpan.FromSeconds(8);

    private readonly SortedDictionary<string, byte[]> _objects = new(StringComparer.Ordinal);
    private readonly bool _ignoresConditions = random.Percent(50);
    private string? _overwritten;

    /// <summary>The share of calls that fail. A failed upload may create its object all the same, at once or later.</summary>
    public int FailurePercent { get; set; }

    public TimeSpan LatencyMax { get; set; }

    /// <summary>When it was last emptied; null if never.</summary>
    public TimeSpan? EmptiedAt { get; private set; }

    /// <summary>The single objects that it has lost.</summary>
    public List<string> Lost { get; } = [];

    public IEnumerable<string> Names => _objects.Keys;

    public void Empty()
    {
        _objects.Clear();
        EmptiedAt = timeline.Now;
    }

    /// <summary>Loses an object. Each folder is as likely as any other, and its newest object more likely than the others.</summary>
    public void LoseObject()
    {
        string[] folders =
        [
            ArchiveStore.BaseFolder, ArchiveStore.PartFolder, ArchiveStore.LogFolder, ArchiveStore.LogFolder, ArchiveStore.KeptFolder, "",
        ];
        var folder = random.Pick(folders);
        if (Names.Where(name => name.StartsWith(folder, StringComparison.Ordinal)).ToList() is [_, ..] names)
        {
            Lost.Add(random.Percent(30) ? names[^1] : random.Pick(names));
            _objects.Remove(Lost[^1]);
        }
    }

    /// <summary>An archiver survives any exception, so the run asks.</summary>
    public void CheckNoOverwrite()
    {
        if (_overwritten is not null)
        {
            throw new SimulationFailedException(Rule.NoObjectOverwritten, $"two different objects were uploaded as {_overwritten}");
        }
    }

    /// <summary>Returns the object store as one process has it.</summary>
    /// <param name="wait">Gets the time that each call takes.</param>
    /// <param name="onUpload">Gets the name of each upload as it begins.</param>
    public IObjectStore Connect(Action<TimeSpan> wait, Action<string> onUpload) => new Connection(this, wait, onUpload);

    private bool Put(string name, byte[] content)
    {
        var exists = _objects.TryGetValue(name, out var stored);
        var isProbe = name.StartsWith(ArchiveStore.ProbeFolder, StringComparison.Ordinal); // A clone's may have the same name.
        var isVoid = WriterClaim.Parse(name) is { IsVoid: true }; // Two leaders may each encrypt it. It is empty, and only its name counts.
        var isHeartbeat = name.StartsWith(Heartbeat.Folder, StringComparison.Ordinal); // Either of two for the same time is true.
        var isNote = name.StartsWith(LeftTimelines.Folder, StringComparison.Ordinal); // It is empty too.
        if (exists && !isProbe && !isVoid && !isHeartbeat && !isNote && !content.AsSpan().SequenceEqual(stored))
        {
            _overwritten ??= name;
        }

        var isLost = (mistake == BackupMistake.LoseSegment && LogSegmentName.Parse(name) is not null && random.Percent(5))
            || (mistake == BackupMistake.SpareCopies && isVoid);
        if (!isLost && (!exists || _ignoresConditions))
        {
            _objects[name] = content;
        }

        if (mistake == BackupMistake.SkipTrial && WriterClaim.Parse(name) is { IsVoid: false } claim)
        {
            _objects.TryAdd($"{claim with { IsReleased = true }}", content);
        }

        return !exists || _ignoresConditions;
    }

    private bool Create(string name, byte[] content, Action<TimeSpan> wait)
    {
        if (random.Percent(FailurePercent))
        {
            if (random.Percent(40))
            {
                timeline.After(random.Between(TimeSpan.Zero, LateUploadMax), () => Put(name, content));
            }

            throw new IOException("The store does not respond.");
        }

        if (LatencyMax == TimeSpan.Zero)
        {
            return Put(name, content);
        }

        var latency = random.Between(TimeSpan.Zero, LatencyMax);
        timeline.After(random.Between(TimeSpan.Zero, latency), () => Put(name, content));
        wait(latency);
        return true;
    }

    private SortedDictionary<string, byte[]> Reach(Action<TimeSpan> wait)
    {
        wait(random.Between(TimeSpan.Zero, LatencyMax / 4));
        return random.Percent(FailurePercent) ? throw new IOException("The store does not respond.") : _objects;
    }

    private sealed class Connection(SimulatedBucket bucket, Action<TimeSpan> wait, Action<string> onUpload) : IObjectStore
    {
        public bool TryCreate(string name, ReadOnlyMemory<byte> content)
        {
            onUpload(name);
            return bucket.Create(name, content.ToArray(), wait);
        }

        public byte[]? Read(string name) => bucket.Reach(wait).GetValueOrDefault(name)?.ToArray();

        public IReadOnlyList<string> List(string folder, string after) =>
        [
            .. bucket.Reach(wait).Keys
                .Where(name => name.StartsWith(folder, StringComparison.Ordinal) && string.CompareOrdinal(name, after) > 0),
        ];

        public void Delete(string name) => bucket.Reach(wait).Remove(name);

        public void Dispose()
        {
        }
    }
}
