using System.Collections.Immutable;
using System.Globalization;
using Netcd.Simulation.Faults;

namespace Netcd.Simulation.Runs;

/// <summary>The statistics of one or more runs. Immutable.</summary>
internal sealed record RunStatistics
{
    public static readonly RunStatistics None = new();

    public long Runs { get; init; }

    public TimeSpan SimulatedTime { get; init; }

    public long Steps { get; init; }

    public long Writes { get; init; }

    public long Reads { get; init; }

    public long TimedOut { get; init; }

    public long WatchedEvents { get; init; }

    public long Expirations { get; init; }

    public long V3Writes { get; init; }

    public long V3Reads { get; init; }

    public long V3WatchedChanges { get; init; }

    public long LeasesExpired { get; init; }

    public long AuthChanges { get; init; }

    public long UserRequestsAllowed { get; init; }

    public long UserRequestsDenied { get; init; }

    public long Leaders { get; init; }

    public long Snapshots { get; init; }

    public long AppendsFromWal { get; init; }

    public long LostMessages { get; init; }

    public long DuplicatedMessages { get; init; }

    public long ReorderedMessages { get; init; }

    public long BrokenSnapshots { get; init; }

    /// <summary>The starts that took keys from a saved index.</summary>
    public long IndexedStarts { get; init; }

    /// <summary>The slices of long entries, between which messages were delivered.</summary>
    public long Slices { get; init; }

    /// <summary>The runs with a NOSPACE alarm.</summary>
    public long FullStores { get; init; }

    public long Damages { get; init; }

    public long Repairs { get; init; }

    /// <summary>The runs in which no intact copy was left.</summary>
    public long Stops { get; init; }

    /// <summary>How many faults of each kind took effect.</summary>
    public ImmutableSortedDictionary<FaultKind, long> Faults { get; init; } = ImmutableSortedDictionary<FaultKind, long>.Empty;

    /// <summary>The hash of the event trace. For a single run only.</summary>
    public ulong TraceHash { get; init; }

    public static RunStatistics operator +(RunStatistics one, RunStatistics other) => new()
    {
        Runs = one.Runs + other.Runs,
        SimulatedTime = one.SimulatedTime + other.SimulatedTime,
        Steps = one.Steps + other.Steps,
        Writes = one.Writes + other.Writes,
        Reads = one.Reads + other.Reads,
        TimedOut = one.TimedOut + other.TimedOut,
        WatchedEvents = one.WatchedEvents + other.WatchedEvents,
        Expirations = one.Expirations + other.Expirations,
        V3Writes = one.V3Writes + other.V3Writes,
        V3Reads = one.V3Reads + other.V3Reads,
        V3WatchedChanges = one.V3WatchedChanges + other.V3WatchedChanges,
        LeasesExpired = one.LeasesExpired + other.LeasesExpired,
        AuthChanges = one.AuthChanges + other.AuthChanges,
        UserRequestsAllowed = one.UserRequestsAllowed + other.UserRequestsAllowed,
        UserRequestsDenied = one.UserRequestsDenied + other.UserRequestsDenied,
        Leaders = one.Leaders + other.Leaders,
        Snapshots = one.Snapshots + other.Snapshots,
        AppendsFromWal = one.AppendsFromWal + other.AppendsFromWal,
        LostMessages = one.LostMessages + other.LostMessages,
        DuplicatedMessages = one.DuplicatedMessages + other.DuplicatedMessages,
        ReorderedMessages = one.ReorderedMessages + other.ReorderedMessages,
        BrokenSnapshots = one.BrokenSnapshots + other.BrokenSnapshots,
        IndexedStarts = one.IndexedStarts + other.IndexedStarts,
        Slices = one.Slices + other.Slices,
        FullStores = one.FullStores + other.FullStores,
        Damages = one.Damages + other.Damages,
        Repairs = one.Repairs + other.Repairs,
        Stops = one.Stops + other.Stops,
        Faults = other.Faults.Aggregate(
            one.Faults, (sum, pair) => sum.SetItem(pair.Key, sum.GetValueOrDefault(pair.Key) + pair.Value)),
    };

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"""
        {Runs:N0} seeds, {SimulatedTime.TotalHours:F2} simulated hours, {Steps:N0} steps
        {Writes:N0} writes acknowledged, {Reads:N0} quorum reads, {TimedOut:N0} requests given up, {WatchedEvents:N0} events watched, {Expirations:N0} keys expired
        v3: {V3Writes:N0} writes acknowledged, {V3Reads:N0} ranges, {V3WatchedChanges:N0} changes watched, {LeasesExpired:N0} leases over
        {Slices:N0} slices of long entries, {FullStores:N0} runs with NOSPACE
        v3 users: {AuthChanges:N0} changes, {UserRequestsAllowed:N0} requests allowed, {UserRequestsDenied:N0} denied
        {Leaders:N0} leaders, {Snapshots:N0} snapshots sent, {BrokenSnapshots:N0} of them broken off; {AppendsFromWal:N0} appends from the WAL; {LostMessages:N0} messages lost, {DuplicatedMessages:N0} repeated, {ReorderedMessages:N0} overtaken
        {IndexedStarts:N0} starts from a saved index, {Damages:N0} places damaged, {Repairs:N0} repairs from peers, {Stops:N0} clusters stopped without a sound copy
        faults: {string.Join(", ", Faults.Select(pair => string.Create(CultureInfo.InvariantCulture, $"{pair.Key} {pair.Value:N0}")))}
        """);
}
