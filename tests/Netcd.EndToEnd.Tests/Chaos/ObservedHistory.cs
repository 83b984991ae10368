using Netcd.TestKit.Histories;

namespace Netcd.EndToEnd.Tests.Chaos;

/// <summary>What the clients and watches of one API observed, and the final stored state.</summary>
internal sealed record ObservedHistory
{
    public required IReadOnlyList<Operation> Operations { get; init; }

    public required RecordedWatch[] Watches { get; init; }

    public required IReadOnlyDictionary<string, KeyState> Stored { get; init; }

    /// <summary>The keys that watches saw expire.</summary>
    public required IReadOnlyList<ObservedExpiry> Expiries { get; init; }

    /// <summary>How often watches had to skip lost history.</summary>
    public required int RestartCount { get; init; }

    /// <summary>The events that the acknowledged writes must have caused.</summary>
    public IEnumerable<WatchedEvent> Written => Operations.Where(operation => operation.IsAcknowledgedWrite).Select(WatchedEvent.Of);

    /// <summary>Runs all checkers.</summary>
    /// <param name="expiryTolerance">How much too early a key may expire, or null to skip that check.</param>
    public IEnumerable<Verdict> Check(TimeSpan? expiryTolerance) =>
    [
        LinearizabilityChecker.Check(WatchedOutcomes.Resolve(Operations, Watches)),
        WatchedOutcomes.Check(Operations, Watches),
        LossChecker.Check(Operations, Stored),
        WatchChecker.Check(Watches, Written),
        expiryTolerance is { } allowed ? ExpiryChecker.Check(Operations, Expiries, allowed) : Verdict.Good,
    ];

    /// <summary>Returns statistics for the test output.</summary>
    public override string ToString()
    {
        var reads = Operations.Count(operation => operation.Kind == OperationKind.Get && operation.Outcome.Kind != OutcomeKind.Unknown);
        var unknown = Operations.Count(operation => operation.Outcome.Kind == OutcomeKind.Unknown);
        return $"operations: {Operations.Count}, {Written.Count()} acknowledged writes, {reads} quorum reads, {unknown} without a "
            + "response; "
            + $"watches: {Watches.Sum(watch => watch.Events.Count)} events, {RestartCount} times begun anew, {Expiries.Count} expiries "
            + $"seen";
    }
}
