namespace Netcd.Simulation.Bugs;

/// <summary>All bugs that can be planted, by name.</summary>
internal static class PlantedBugs
{
    private static readonly Dictionary<string, Func<SimulationRandom, PlantedBug>> Known = new(StringComparer.Ordinal)
    {
        ["skip-sync"] = random => new SkippedSync(random),
        ["acknowledge-before-quorum"] = _ => new EarlyQuorum(),
        ["vote-twice"] = _ => new SecondVote(),
        ["commit-by-counting"] = random => new CommitByCounting(random),
        ["apply-before-persist"] = _ => new LateSync(),
        ["lose-conf-change"] = _ => new LostConfChange(),
        ["acknowledge-before-sync"] = _ => new EarlyAcknowledgement(),
        ["write-at-sync"] = _ => new BufferedWrites(),
        ["never-sync"] = _ => new NoSync(),
        ["forget-vote"] = _ => new ForgottenVote(),
        ["read-without-quorum"] = _ => new UnconfirmedRead(),
        ["read-before-restore"] = _ => new EarlyRead(),
        ["watch-twice"] = random => new RepeatedEvent(random),
        ["lose-watch"] = random => new LostWatch(random),
        ["expire-early"] = _ => new EarlyExpiry(),
        ["expire-without-grace"] = _ => new LostGrace(),
        ["drop-snapshot-tail"] = _ => new LostSnapshotTail(),
        ["forget-snapshot"] = _ => new ForgottenSnapshot(),
        ["send-wrong-record"] = _ => new WrongRecord(),
        ["send-overwritten-term"] = _ => new OverwrittenTerm(),
        ["lose-command"] = random => new LostCommand(random),
        ["repeat-after-snapshot"] = _ => new RepeatAfterSnapshot(),
        ["ignore-proposal-term"] = _ => new IgnoredProposalTerm(),
        ["lose-compaction"] = _ => new LostCompaction(),
        ["split-transaction"] = _ => new SplitTransaction(),
        ["lose-renewal"] = _ => new LostRenewal(),
        ["renew-without-read-index"] = _ => new StaleRenewal(),
        ["refuse-renewal"] = _ => new RefusedRenewal(),
        ["cut-damaged-log"] = _ => new DamageAsTornTail(),
        ["forget-abstention"] = _ => new ForgottenAbstention(),
        ["skip-term-poll"] = _ => new UnpolledTerm(),
        ["vote-without-log"] = _ => new VoteWithoutLog(),
        ["mend-wrong-page"] = _ => new WrongPage(),
        ["trust-damaged-index"] = _ => new UncheckedIndex(),
        ["trust-stale-index"] = _ => new StaleIndex(),
    };

    public static IReadOnlyCollection<string> Names => Known.Keys;

    /// <param name="name">The name of the bug, or null for none.</param>
    /// <param name="random">The bug's own random generator.</param>
    public static PlantedBug Create(string? name, SimulationRandom random) => name is null ? new PlantedBug()
        : Known.TryGetValue(name, out var create) ? create(random)
        : throw new ArgumentException($"no bug is called {name}; there are {string.Join(", ", Known.Keys)}", nameof(name));
}
