using Netcd.TestKit;

namespace Netcd.Simulation.Disasters;

[Trait("Tier", "Integration")]
public sealed class DisasterTests(ITestOutputHelper output)
{
    private const int PartCount = 40;

    public static TheoryData<int> Parts => [.. Enumerable.Range(0, PartCount)];

    public static TheoryData<string> Mistakes => [.. Enum.GetNames<PlanMistake>().Skip(1)];

    [Fact]
    public void The_plan_brings_the_cluster_back_after_drawn_disasters() =>
        Search([.. Shuffle(SeedList.FirstOfCommit).Take(LongRun.Inputs(inFull: 300, inLongRun: 3000))]);

    [Theory]
    [Trait("Tier", "Release")]
    [MemberData(nameof(Parts))]
    public void The_plan_brings_the_cluster_back_after_every_disaster(int part) =>
        Search([.. ByState(Shuffle(seed: 1)).Where((_, position) => position % PartCount == part).SelectMany(ChooseOrders)]);

    [Fact]
    public void No_write_is_lost_in_the_aftermath_of_some_disasters() =>
        SearchAftermaths(first: 1, LongRun.Inputs(inFull: 300, inLongRun: 3000));

    [Fact]
    public void A_db_without_a_WAL_is_proposed_before_a_stale_member_with_fewer_keys() => SearchAftermaths(first: 252, count: 1);

    [Theory]
    [Trait("Tier", "Release")]
    [MemberData(nameof(Parts))]
    public void No_write_is_lost_in_the_aftermath_of_many_disasters(int part) => SearchAftermaths(first: 1 + (25 * part), count: 25);

    [Theory]
    [MemberData(nameof(Mistakes))]
    public void A_planted_mistake_in_the_plan_is_found(string mistake)
    {
        var found = Shuffle(seed: 1).Take(300)
            .First(disaster => Try(disaster, Enum.Parse<PlanMistake>(mistake)) is SimulationFailedException);

        output.WriteLine($"{found}");
        Assert.Null(Try(found, PlanMistake.None));
    }

    private static void SearchAftermaths(int first, int count)
    {
        var failures = (
            from seed in Enumerable.Range(first, count)
            let run = new AftermathRun((ulong)seed)
            let error = Record.Exception(run.Run)
            where error is not null
            select (Line: $"seed {seed}: {error.Message}: {run}", Error: error)).ToList();

        Assert.True(failures is [], $"{string.Join('\n', failures.Select(static run => run.Line))}\n{failures.FirstOrDefault().Error}");
    }

    private static IEnumerable<Disaster> Shuffle(ulong seed)
    {
        var random = new SimulationRandom(seed);
        return Disaster.ListAll().Where(static disaster => disaster.IsRecoverable).OrderBy(_ => random.Next());
    }

    /// <summary>The orders of starts take turns from one disaster to the next, and from commit to commit.</summary>
    private static IEnumerable<Disaster> ChooseOrders(IEnumerable<Disaster> orders, int position) =>
        LongRun.IsExhaustive ? orders : [orders.ElementAt((int)(((long)CommitSeed.Value + position) % orders.Count()))];

    private static Exception? Try(Disaster disaster, PlanMistake mistake) =>
        Record.Exception(() => new DisasterRun(disaster, mistake).Run(disaster.Order));

    private static IEnumerable<IEnumerable<Disaster>> ByState(IEnumerable<Disaster> disasters) =>
        disasters.GroupBy(static disaster => $"{disaster with { Order = [] }}");

    private void Search(Disaster[] disasters)
    {
        var failures = (
            from orders in ByState(disasters)
            let run = new DisasterRun(orders.First(), PlanMistake.None)
            from disaster in orders
            let error = Record.Exception(() => run.Run(disaster.Order))
            where error is not null
            select (Disaster: disaster, Error: error)).Take(20).ToList();

        output.WriteLine($"{disasters.Length} disasters");
        var lines = string.Join('\n', failures.Select(static run => $"{run.Disaster}: {run.Error.Message}"));
        Assert.True(failures.Count == 0, $"{lines}\n{failures.FirstOrDefault().Error}");
    }
}
