using Netcd.Simulation.Checks;
using Netcd.TestKit;

namespace Netcd.Simulation.Backup;

public sealed class BackupSimulationTests(ITestOutputHelper output)
{
    private const ulong SeedsPerMistakeMax = 300;

    /// <summary>They shorten the search for all faults. If it becomes long again, take new ones from the test's output.</summary>
    private static readonly int[] SeedsWithRareFaults = [69];

    [Fact]
    public void A_claim_that_is_released_twice_is_one_object() => Run(seed: 164951442000002, BackupMistake.None);

    [Fact]
    public void A_claim_that_two_leaders_void_leaves_the_backup_intact() => Run(seed: 251019546000014, BackupMistake.None);

    [Fact]
    public void A_note_that_two_leaders_upload_leaves_the_backup_intact() => Run(seed: 20849922000114, BackupMistake.None);

    [Fact]
    public void A_copy_that_takes_over_with_a_new_key_restores_only_its_own_writes() => Run(seed: 195280173000002, BackupMistake.None);

    [Fact]
    public void A_copy_leaves_a_timeline_whose_first_base_came_during_its_trial() => Run(seed: 121040032000015, BackupMistake.None);

    [Fact]
    public void A_tag_that_a_former_leader_could_not_spread_begins_no_second_timeline() => Run(seed: 20849922000022, BackupMistake.None);

    [Fact]
    [Trait("Tier", "Integration")]
    public void The_backup_keeps_its_invariants()
    {
        for (var i = 0; i < Math.Max(10, LongRun.Inputs(inFull: 30, inLongRun: 3000)); i++)
        {
            Run(SeedList.FirstOfCommit + (ulong)i, BackupMistake.None);
        }
    }

    [Fact]
    [Trait("Tier", "Integration")]
    public void The_runs_reach_every_fault_and_restore_points_in_time()
    {
        var runs = new List<BackupStatistics>();
        var runsMin = Math.Max(10, LongRun.Inputs(inFull: 70, inLongRun: 70));
        foreach (var seed in SeedsWithRareFaults.Union(Enumerable.Range(1, (int)SeedsPerMistakeMax))
            .TakeWhile(_ => runs.Count < runsMin || LacksAFault(runs)))
        {
            var run = Run((ulong)seed, BackupMistake.None);
            output.WriteLine($"seed {seed}: {run.Repairs} repairs; new faults: "
                + string.Join(", ", run.Faults.Except(runs.SelectMany(static earlier => earlier.Faults))));
            runs.Add(run);
        }

        // A reader that refuses every time would keep the invariants too.
        var (restored, refused) = (runs.Sum(static run => run.TimesRestored), runs.Sum(static run => run.TimesRefused));
        output.WriteLine($"{runs.Count} seeds: {restored} times restored, {refused} refused");
        Assert.InRange(refused, 0, 4 * restored);
        Assert.False(LacksAFault(runs));
    }

    [Fact]
    [Trait("Tier", "Integration")]
    public void Whatever_the_status_promises_after_a_loss_restores_exactly_and_the_writer_heals()
    {
        for (var i = 0; i < Math.Max(5, LongRun.Inputs(inFull: 15, inLongRun: 1500)); i++)
        {
            RunWithLosses(SeedList.FirstOfCommit + (ulong)i, BackupMistake.None);
        }
    }

    [Theory]
    [Trait("Tier", "Release")]
    [InlineData(nameof(BackupMistake.TrustEnds), nameof(Rule.StatusPromisesWhatRestores))]
    [InlineData(nameof(BackupMistake.SkipChecks), nameof(Rule.Recovery))]
    public void A_check_that_overlooks_a_loss_is_found(string mistake, string rule) => Assert.Contains(
        Enumerable.Range(1, (int)SeedsPerMistakeMax),
        seed => Record.Exception(() => RunWithLosses((ulong)seed, Enum.Parse<BackupMistake>(mistake))) is SimulationFailedException failure
            && $"{failure.Rule}" == rule);

    [Fact]
    public void A_revision_that_two_chains_share_restores_after_the_loss_of_the_later_base() =>
        RunWithLosses(seed: 376, BackupMistake.None);

    [Fact]
    public void A_copy_and_its_original_do_not_share_an_emptied_timeline() => Run(seed: 246, BackupMistake.None);

    /// <summary>A follower knows no exact times just after its start, so with its segments a reader would refuse earlier times.</summary>
    [Fact]
    public void After_a_restart_of_all_members_only_one_uploads()
    {
        using var simulation = new BackupSimulation(seed: 2, BackupMistake.None);

        var segments = simulation.RestartIdleCluster();

        Assert.Equal(3, simulation.Clusters[0].Hosts.Count);
        Assert.Single(segments.DistinctBy(static name => name.Writer));
        var restartedAt = simulation.Timeline.Now - TimeSpan.FromSeconds(20);
        Assert.InRange((Assert.Single(simulation.Log.Takeovers) - restartedAt).TotalSeconds, 7, 10); // An election, and the trial.
    }

    [Fact]
    public void A_seed_always_produces_the_same_backup() =>
        Assert.Equal(Run(seed: 1, BackupMistake.None).Trace, Run(seed: 1, BackupMistake.None).Trace);

    [Theory]
    [Trait("Tier", "Release")]
    [InlineData(nameof(BackupMistake.LoseSegment), nameof(Rule.WritesRestoreFromOneTimeline))]
    [InlineData(nameof(BackupMistake.ShareNames), nameof(Rule.NoObjectOverwritten))]
    [InlineData(nameof(BackupMistake.SpareCopies), nameof(Rule.TimelinesHaveOneCluster))]
    [InlineData(nameof(BackupMistake.SkipTrial), nameof(Rule.TimelinesHaveOneCluster))]
    [InlineData(nameof(BackupMistake.KeepTagWhenForced), nameof(Rule.TimelinesHaveOneCluster))]
    [InlineData(nameof(BackupMistake.ForgetTag), nameof(Rule.WritesRestoreFromOneTimeline))]
    [InlineData(nameof(BackupMistake.TrustLateTimes), nameof(Rule.RestoreToATimeHasEarlierWrites))]
    public void A_planted_mistake_is_found(string mistake, string rule)
    {
        for (ulong seed = 1; seed <= SeedsPerMistakeMax; seed++)
        {
            if (Record.Exception(() => Run(seed, Enum.Parse<BackupMistake>(mistake))) is SimulationFailedException failure
                && $"{failure.Rule}" == rule)
            {
                output.WriteLine(failure.Message);
                Run(seed, BackupMistake.None);
                return;
            }
        }

        Assert.Fail($"{SeedsPerMistakeMax} seeds did not find {mistake} by {rule}");
    }

    private static bool LacksAFault(List<BackupStatistics> runs) =>
        runs.TrueForAll(static run => run.Repairs == 0)
        || Enum.GetValues<BackupFault>().Except(runs.SelectMany(static run => run.Faults)).Any();

    private static void RunWithLosses(ulong seed, BackupMistake mistake)
    {
        using var simulation = new BackupSimulation(seed, mistake) { LosesObjects = true };
        simulation.Run();
    }

    private static BackupStatistics Run(ulong seed, BackupMistake mistake)
    {
        using var simulation = new BackupSimulation(seed, mistake);
        return simulation.Run();
    }
}
