using Netcd.Ctl.Tools.Recovery;
using Netcd.Raft.Log;

namespace Netcd.Ctl.Tests.Recovery;

public sealed class RecoveryPlanTests
{
    private static readonly SurvivingCopy Backup = new("backup", Member: "", "c1", Commit: 100, [new(2, 100)], Members: [], ["h"], []);

    /// <summary>The copies, and the one to go on from; null if a start is enough.</summary>
    private static readonly Dictionary<string, (SurvivingCopy[] Copies, string? Source)> Rows = new()
    {
        ["a quorum is intact"] = ([Intact("a", 100), Intact("b", 90), Damaged("c", 100, dropped: 5)], null),
        ["an intact quorum lacks committed entries"] = ([Intact("a", 100), Intact("b", 90), Intact("c", 90)], "a"),
        ["one is intact"] = ([Damaged("a", 100, dropped: 5), Intact("b", 100), Damaged("c", 100, dropped: 1)], "b"),
        ["the intact one is far behind"] = ([Damaged("a", 100, dropped: 1), Intact("b", 50)], "a"),
        ["a loss in db may be old"] = ([Damaged("a", 100, dropped: 0) with { LosesState = true }, Intact("b", 99)], "b"),
        ["the backup has more"] = ([Intact("a", 90), Intact("b", 90), Backup], "backup"),
        ["a member is as good as the backup"] = ([Backup, Intact("a", 100)], "a"),
        ["a deposed leader has a longer log"] = (
            [Damaged("a", 110, dropped: 0) with { Commit = 90 },
                Intact("b", 100) with { TermEnds = [EntryId.Zero, new(2, 90), new(3, 100)] }], "b"),
    };

    public static TheoryData<string> Cases => [.. Rows.Keys];

    [Theory]
    [MemberData(nameof(Cases))]
    public void The_plan_takes_the_copy_that_loses_least(string row)
    {
        var plan = new RecoveryPlan(Rows[row].Copies, wanted: null);

        Assert.Equal(Rows[row].Source, plan.NeedsOnlyStart ? null : plan.Source.Name);
    }

    [Fact]
    public void The_losses_name_a_copy_with_more_and_a_member_that_was_not_examined()
    {
        var older = Intact("b", 90);

        var losses = string.Join('\n', new RecoveryPlan([Intact("a", 100), older], older).ListLosses());

        Assert.Matches("(?s)a has committed entries up to 100 that b lacks.*--from a.*c may have newer writes", losses);
    }

    [Theory]
    [InlineData("")]
    [InlineData("{}")]
    [InlineData("""{"name":"a","member":"a","cluster":"c","commit":1,"termEnds":[],"members":[null],"histories":[],"losses":[]}""")]
    public void What_is_no_report_is_refused(string text)
    {
        using var report = new MemoryStream(System.Text.Encoding.UTF8.GetBytes(text));

        Assert.Null(SurvivingCopy.Parse(report));
    }

    private static SurvivingCopy Intact(string name, ulong last) => new(
        name, name, "c1", last, [EntryId.Zero, new(2, last)],
        [.. "abc".Select(static other => new CopyMember($"{other}", $"{other}", IsVoter: true, PeerUrls: [], ClientUrls: []))], [], []);

    private static SurvivingCopy Damaged(string name, ulong last, ulong dropped) =>
        Intact(name, last) with { IsDamaged = true, DroppedEntries = dropped };
}
