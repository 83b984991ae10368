using Netcd.TestKit;
using Xunit.Abstractions;

namespace Netcd.Simulation.Disasters;

public sealed class DisasterTests(ITestOutputHelper output)
{
    private const int PartCount = 40;

    public static TheoryData<int> Parts => [.. Enumerable.Range(0, PartCount)];

    public static TheoryData<string> Mistakes => [.. Enum.GetNames<PlanMistake>().Skip(1)];

    [Fact]
    public void The_plan_brings_the_cluster_back_after_drawn_disasters() =>
        Search([.. Shuffle(SeedList.FirstOfCommit).Take(LongRun.Inputs(inFull: 300, inLongRun: 3000))]);

    [Theory]
    [Trait("Runs", "Release")]
    [MemberData(nameof(Parts))]
    public void The_plan_brings_the_cluster_back_after_every_disaster(int part) =>
        Search([.. ByState(Shuffle(seed: 1)).Where((_, position) => position % PartCount == part).SelectMany(static orders => orders)]);

    [Theory]
    [MemberData(nameof(Mistakes))]
    public void A_planted_mistake_in_the_plan_is_found(string mistake)
    {
        var found = Shuffle(seed: 1).Take(300)
            .First(disaster => Try(disaster, Enum.Parse<PlanMistake>(mistake)) is SimulationFailedException);

        output.WriteLine($"{found}");
        Assert.Null(Try(found, PlanMistake.None));
    }

    private static IEnumerable<Disaster> Shuffle(ulong seed)
    {
        var random = new SimulationRandom(seed);
        return Disaster.ListAll().Where(static disaster => disaster.IsRecoverable).OrderBy(_ => random.Next());
    }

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
