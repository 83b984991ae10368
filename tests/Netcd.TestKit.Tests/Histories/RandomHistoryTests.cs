using Netcd.TestKit.Histories;

namespace Netcd.TestKit.Tests.Histories;

/// <summary>Random histories of a correct store with concurrent clients always pass. A single wrong response in them is detected.</summary>
public sealed class RandomHistoryTests
{
    private static readonly int Seeds = LongRun.Inputs(inFull: 500, inLongRun: 50_000);

    [Fact]
    public void A_history_of_a_correct_store_passes()
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var history = CorrectStore.Run(seed, operations: 60);

            var verdict = LinearizabilityChecker.Check(history.Operations);

            Assert.True(verdict.Violation is null && verdict.UndecidedKeys.Count == 0, $"seed {seed}: {verdict.Violation}");
            Assert.Null(LossChecker.Check(history.Operations, history.Stored).Violation);
        }
    }

    [Fact]
    public void A_stale_read_is_detected()
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var history = CorrectStore.Run(seed, operations: 60).Operations;
            var write = history.FirstOrDefault(operation => operation.IsAcknowledgedWrite && !operation.IsDeletion);
            var later = history.FirstOrDefault(operation => operation.Key == write?.Key && operation.IsAcknowledgedWrite
                && operation.InvokedAt > write.ReturnedAt);
            if (write is null || later is null)
            {
                continue;
            }

            var end = history.Max(operation => operation.ReturnedAt) + 1;
            var stale = OperationBuilder.Get("stale", end, end + 1, write.Value ?? "", write.Outcome.Index) with { Key = write.Key };

            Assert.True(LinearizabilityChecker.Check([.. history, stale]).Violation is not null, $"seed {seed}");
        }
    }

    [Fact]
    public void A_lost_write_is_detected()
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var history = CorrectStore.Run(seed, operations: 60).Operations;
            var lost = OperationBuilder.Set("lost", -3, -2, "gone", 1) with { Key = "/lost" };
            var read = OperationBuilder.GetMissing("reader", seed, seed + 1) with { Key = "/lost" };

            Assert.True(LinearizabilityChecker.Check([.. history, lost, read]).Violation is not null, $"seed {seed}");
        }
    }

    [Fact]
    public void An_inverted_comparison_outcome_is_detected()
    {
        var inverted = 0;
        for (var seed = 0; seed < Seeds; seed++)
        {
            var history = CorrectStore.Run(seed, operations: 60).Operations;
            var failed = history.FirstOrDefault(operation =>
                operation.Kind is OperationKind.CompareAndSwap && operation.PreviousValue is not null
                && operation.Outcome is { Kind: OutcomeKind.CompareFailed, Before.Value: not null });
            if (failed is null)
            {
                continue;
            }

            inverted++;
            var done = failed with { Outcome = failed.Outcome with { Kind = OutcomeKind.Done } };
            Operation[] wrong = [.. history.Select(operation => operation == failed ? done : operation)];
            Assert.True(LinearizabilityChecker.Check(wrong).Violation is not null, $"seed {seed}");
        }

        Assert.True(inverted > Seeds / 10, $"only {inverted} histories had such a condition");
    }
}
