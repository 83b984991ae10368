using System.Text;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Indexing;
using Netcd.Server.Backup.Reading;
using Netcd.TestKit.Fuzzing;
using Netcd.Wire;

namespace Netcd.Server.Tests.Backup.Indexing;

/// <summary>Asks about random histories both by the index and by a replay.</summary>
public sealed class IndexAgreementTests
{
    private int _questions;
    private int _answersByIndex;

    public static TheoryData<int, bool> Histories => new()
    {
        { 0, false }, { 1, false }, { 2, false }, { 3, true },
    };

    [Theory, MemberData(nameof(Histories))]
    public void The_index_answers_as_a_replay_does(int number, bool isLarge)
    {
        for (var round = 0; round < (isLarge ? 1 : 4); round++)
        {
            var random = new Random(HashSeed(number, round));
            using var backup = new WrittenBackup();
            var history = new DrawnHistory(backup, random, isLarge);
            history.Write(steps: isLarge ? 120 : 300);
            backup.Verify();
            for (var i = 0; i < (isLarge ? 12 : 60); i++)
            {
                var question = new Question(history.DrawPoint(), history.DrawRange(), i % 3 == 0 ? history.DrawPoint() : null);
                var intact = Ask(backup, question, usesIndex: false);
                AssertAmong([intact], backup, question);
                AskWithDamage(backup, question, intact, random);
            }
        }

        Assert.True(_answersByIndex > _questions / 8, $"The index gave only {_answersByIndex} of {_questions} answers. {FuzzSeed.Replay}");
    }

    private static int HashSeed(int number, int round) => unchecked((FuzzSeed.Value * 1000) + (number * 10) + round);

    private static string Describe(KeyRecord? found)
    {
        if (found is not { IsTombstone: false } record)
        {
            return "none";
        }

        var fields = record.ReadFields();
        return $"{NameOf(record)}={Crc32C.Update(0, fields.Value):x8} created {fields.CreateRevision} changed {fields.ModRevision} "
            + $"at {record.Revision.Main} version {fields.Version} lease {fields.Lease} of {record.StoredBytes} bytes";
    }

    private static string NameOf(KeyRecord record) => Encoding.UTF8.GetString(record.Key[..3]);

    /// <summary>Compares as netcdctl does: by the index if that can, and otherwise by the changes of the replay.</summary>
    private static IEnumerable<string> Compare(PastState state, KeyRange range, PointInTime later)
    {
        var sides = new SortedDictionary<string, (string Before, string After)>(StringComparer.Ordinal);
        if (state.TryCompare([range], seek: null, KeyFilter.All, later) is var (before, after))
        {
            before.ForEach(record => sides[NameOf(record)] = (Describe(record), "none"));
            after.ForEach(record => sides[NameOf(record)] = (BeforeOf(record) ?? "none", Describe(record)));
        }
        else
        {
            foreach (var change in state.ReadChanges(range, v2Key: null, state.Point.Revision, later).Cast<ReplayedChange.OfV3>())
            {
                sides[NameOf(change.Record)] = (BeforeOf(change.Record) ?? Describe(change.Previous), Describe(change.Record));
            }
        }

        return sides.Values.Where(static one => one.Before != one.After).Select(static one => $"{one}");

        string? BeforeOf(KeyRecord record) => sides.TryGetValue(NameOf(record), out var known) ? known.Before : null;
    }

    /// <summary>The index need not notice damage in what it does not read. Then it must answer as for the intact backup.</summary>
    private void AskWithDamage(WrittenBackup backup, Question question, string intact, Random random)
    {
        var names = random.Next(3) == 0 ? [.. backup.Objects.Keys] : backup.Reads;
        var name = names[random.Next(names.Count)];
        if (!backup.Objects.Remove(name, out var stored))
        {
            return;
        }

        if (random.Next(2) == 0)
        {
            backup.Objects[name] = [.. stored[..^40], (byte)~stored[^40], .. stored[^39..]];
        }

        var damaged = Ask(backup, question, usesIndex: false);
        AssertAmong([damaged, intact], backup, question);
        backup.Objects[name] = stored;
    }

    private void AssertAmong(string[] expected, WrittenBackup backup, Question question)
    {
        backup.Reads.Clear();
        var answer = Ask(backup, question, usesIndex: true);
        Assert.True(expected.Contains(answer), $"{FuzzSeed.Replay}. At {question.Point}, a replay gives\n{expected[0]}\nand not\n{answer}");
    }

    private string Ask(WrittenBackup backup, Question question, bool usesIndex)
    {
        var (point, range, later) = question;
        _questions += usesIndex ? 1 : 0;
        try
        {
            var reader = backup.OpenReader();
            using var state = usesIndex ? reader.Find(point, cluster: null) : reader.Open(point, cluster: null);
            List<string> lines =
            [
                $"{state.Coverage}", $"{state.Point} {state.Point.Mark} {state.HasKeys(range, state.Point.Revision)}",
                .. state.FindV2([])!.Value.Children.Select(static node => $"{node.Path}={Encoding.UTF8.GetString(node.Value!)}"),
                .. state.ReadKeys(range, state.Point.Revision, seek: null).Select(static record => Describe(record)),
            ];
            if (later is { V2Index: null } && !later.IsBefore(state.Point) && reader.FindSpan(later, cluster: null) == state.Span)
            {
                lines.AddRange([.. Compare(state, range, later), $"{state.Point} {state.Point.Mark}"]);
            }

            _answersByIndex += state.IsIndexed ? 1 : 0;
            return string.Join('\n', lines);
        }
        catch (IOException refusal)
        {
            return refusal.Message;
        }
    }

    private sealed record Question(PointInTime Point, KeyRange Range, PointInTime? Later);
}
