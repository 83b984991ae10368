using System.Globalization;
using Netcd.Disk.Files;
using Netcd.Raft;

namespace Netcd.Disk;

/// <summary>The facts that a member keeps as empty files in <c>member/</c>. Thread-safe. Every change is durable on return.</summary>
public sealed class MemberMarkers
{
    private const string ScrubPrefix = "scrubbed-";
    private const string HistoryPrefix = "history-";
    private const string RestoredPrefix = "restored-from-";
    private const string ClockPrefix = "clock-offset_";

    private readonly IFileSystem _fileSystem;
    private readonly string _directory;

    internal MemberMarkers(IFileSystem fileSystem, string directory)
    {
        _fileSystem = fileSystem;
        _directory = directory;
    }

    /// <summary>Whether the state was replaced since the CORRUPT alarm that names this member was raised.</summary>
    public bool IsAlarmHandled
    {
        get => AlarmHandled.IsSet;
        set => AlarmHandled.Set(value);
    }

    /// <summary>Whether the last start had <c>--force-despite-quorum</c> too.</summary>
    public bool WasForcedDespiteQuorum
    {
        get => Marker("forced-despite-quorum").IsSet;
        set => Marker("forced-despite-quorum").Set(value);
    }

    /// <summary>Whether the member has started empty under an ID that may have run before, and has yet to catch up.</summary>
    public bool Abstains
    {
        get => Marker("abstains").IsSet;
        set => Marker("abstains").Set(value);
    }

    /// <summary>Whether a quorum was found to have other keys than this member.</summary>
    public bool HasOtherKeys
    {
        get => Marker("other-keys").IsSet;
        set => Marker("other-keys").Set(value);
    }

    /// <summary>--force-new-cluster is meant for one start only, so the same flag at the next start is a leftover.</summary>
    internal MarkerFile Forced => Marker("forced");

    /// <summary>The backend has had v3 data. Without this, a loss of that data would go unnoticed.</summary>
    internal MarkerFile HadV3Data => Marker("v3");

    /// <summary>A netcd continues the v3 data of an etcd, users included.</summary>
    internal MarkerFile TakenOver => Marker("taken-over");

    /// <summary>An etcd and a netcd up to 0.5.0 delete this file at each start, when they test whether they can write.</summary>
    private MarkerFile HistorySeal => Marker(DirectoryLayout.ProbeName);

    private MarkerFile AlarmHandled => Marker("alarm-handled");

    /// <summary>Returns whether a peer was last known to store v3 data, and to enforce v3 users and roles.</summary>
    public bool IsV3AuthPeer(MemberId peer) => V3AuthPeer(peer).IsSet;

    public void SetV3AuthPeer(MemberId peer, bool keepsUsers) => V3AuthPeer(peer).Set(keepsUsers);

    /// <summary>Returns the default if there is none, or if a program that knows no IDs has run since, under any leader.</summary>
    public HistoryId ReadHistory() =>
        List(HistoryPrefix) is [var name] && HistorySeal.IsSet ? HistoryId.Parse(name[HistoryPrefix.Length..]) : default;

    /// <summary>Not thread-safe. A crash may leave none, which conflicts with nothing.</summary>
    public void SetHistory(HistoryId history)
    {
        var name = $"{HistoryPrefix}{history}";
        List(HistoryPrefix).FindAll(other => other != name).ForEach(other => Marker(other).Set(value: false));
        Marker(name).Set(history != default);
        HistorySeal.Set(history != default);
    }

    /// <summary>The clusters from which the data was restored, also by earlier restores.</summary>
    public IReadOnlyList<ClusterId> ListRestoredFrom() =>
    [
        .. from name in List(RestoredPrefix)
           select ulong.TryParse(name[RestoredPrefix.Length..], NumberStyles.AllowHexSpecifier, provider: null, out var id) ? id : 0 into id
           where id != 0
           select new ClusterId(id),
    ];

    public void AddRestoredFrom(ClusterId cluster) => Marker($"{RestoredPrefix}{cluster}").Set(value: true);

    /// <summary>Returns when the last scrub ended; null if none has.</summary>
    public DateTimeOffset? ReadScrubEnd() => ListScrubs()
        .Select(static name => uint.TryParse(name.AsSpan(ScrubPrefix.Length), CultureInfo.InvariantCulture, out var seconds)
            ? DateTimeOffset.FromUnixTimeSeconds(seconds)
            : (DateTimeOffset?)null)
        .Max();

    public void SetScrubEnd(DateTimeOffset time)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"{ScrubPrefix}{time.ToUnixTimeSeconds()}");
        Marker(name).Set(value: true);
        foreach (var older in ListScrubs().Where(other => other != name))
        {
            Marker(older).Set(value: false);
        }
    }

    /// <summary>Returns how far the system clock was ahead of the cluster's when the member last ran, and the cluster's time.</summary>
    public (TimeSpan Offset, long AtUnixSeconds) ReadClockOffset() =>
        FindClockOffset()?[ClockPrefix.Length..].Split('_') is [var offset, var at]
        && long.TryParse(offset, CultureInfo.InvariantCulture, out var ns) && long.TryParse(at, CultureInfo.InvariantCulture, out var time)
            ? (TimeSpan.FromTicks(ns / TimeSpan.NanosecondsPerTick), time)
            : default;

    public void SetClockOffset(TimeSpan offset, long atUnixSeconds, bool needsSync)
    {
        var name = string.Create(
            CultureInfo.InvariantCulture, $"{ClockPrefix}{offset.Ticks * TimeSpan.NanosecondsPerTick}_{atUnixSeconds}");
        var old = FindClockOffset() ?? name;
        if (offset == TimeSpan.Zero || old == name)
        {
            Marker(old).Set(offset != TimeSpan.Zero);
            return;
        }

        _fileSystem.Rename(Path.Combine(_directory, old), Path.Combine(_directory, name));
        if (needsSync)
        {
            _fileSystem.SyncDirectory(_directory);
        }
    }

    private List<string> List(string prefix) => _fileSystem.DirectoryExists(_directory)
        ? [.. _fileSystem.List(_directory).Where(name => name.StartsWith(prefix, StringComparison.Ordinal))]
        : [];

    private string? FindClockOffset() =>
        _fileSystem.List(_directory).FirstOrDefault(static name => name.StartsWith(ClockPrefix, StringComparison.Ordinal));

    private IEnumerable<string> ListScrubs() =>
        _fileSystem.List(_directory).Where(static name => name.StartsWith(ScrubPrefix, StringComparison.Ordinal));

    private MarkerFile V3AuthPeer(MemberId peer) => Marker($"v3-auth-peer-{peer}");

    private MarkerFile Marker(string name) => new(_fileSystem, _directory, name);
}
