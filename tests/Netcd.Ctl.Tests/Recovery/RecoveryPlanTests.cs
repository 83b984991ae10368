using System.Text;
using Netcd.Ctl.Tools.Recovery;
using static Netcd.Ctl.Tools.Recovery.RecoveryVerdict;

namespace Netcd.Ctl.Tests.Recovery;

public sealed class RecoveryPlanTests
{
    private static readonly SurvivingCopy Backup =
        new("backup", Member: "", "c1", Commit: 100, [new(2, 100, 100)], Members: [], ["h"], []) { LastV2Write = 100 };

    /// <summary>It has led term 2, and has 80 entries that nobody else got.</summary>
    private static readonly SurvivingCopy Deposed = Intact("a", 96) with { Commit = 16 };

    /// <summary>The first copy, the other one, and what the first has of the other.</summary>
    private static readonly Dictionary<string, (SurvivingCopy Copy, SurvivingCopy Other, CopyComparison Result)> Pairs = new()
    {
        ["it is ahead"] = (Intact("a", 100), Intact("b", 90), Agrees(common: 90, missing: 0)),
        ["it is behind"] = (Intact("a", 90), Intact("b", 100), Agrees(common: 90, missing: 10)),
        ["it has not heard of the commit"] = (Intact("a", 100) with { Commit = 90 }, Intact("b", 100), Agrees(common: 100, missing: 0)),
        ["it has not got uncommitted entries"] = (Intact("a", 16), Deposed, Agrees(common: 16, missing: 0)),
        ["it was deposed"] = (Deposed, Log("b", new(2, 1, 16), new(3, 17, 49)), Agrees(common: 16, missing: 33)),
        ["it may have been deposed"] = (Deposed, Cut("b", 16, backend: 49), Agrees(common: 16, missing: 33)),
        ["the other was deposed"] = (Log("b", new(2, 1, 16), new(3, 17, 49)), Deposed, Agrees(common: 16, missing: 0)),
        ["both have committed"] = (Log("a", new(2, 1, 14), new(3, 15, 18)), Intact("b", 54), new(14, IsFork: true, 40, IsChecked: true)),
        ["a snapshot has an earlier term"] = (
            Snapshot("a", term: 2, 120), Log("b", new(2, 1, 14), new(3, 15, 18)), new(14, IsFork: true, 4, IsChecked: true)),
        ["a snapshot has the same term"] = (Snapshot("a", term: 2, 120), Intact("b", 51), Agrees(common: 51, missing: 0)),
        ["a snapshot has a later term"] = (Snapshot("a", term: 3, 120), Intact("b", 51), Unchecked(common: 0, missing: 0)),
        ["db has the v3 writes"] = (Cut("a", 45, backend: 111), Intact("b", 51), Unchecked(common: 45, missing: 0)),
        ["db has no v2 writes"] = (Cut("a", 45, backend: 111), Intact("b", 51) with { LastV2Write = 47 }, Unchecked(45, missing: 2)),
        ["the other has more in db"] = (Intact("a", 51), Cut("b", 45, backend: 111), Unchecked(common: 45, missing: 60)),
        ["its log has a gap"] = (Gap("a", 41, 50), Intact("b", 100), Agrees(common: 100, missing: 10)),
        ["the gaps overlap"] = (Gap("a", 41, 50), Gap("b", 45, 60), Agrees(common: 100, missing: 4)),
        ["only it knows of the commit"] = (Gap("a", 41, 50), Intact("b", 45) with { Commit = 30 }, Agrees(common: 45, missing: 5)),
    };

    /// <summary>The copies, the verdict, and the copy that loses least.</summary>
    private static readonly Dictionary<string, (SurvivingCopy[] Copies, RecoveryVerdict Verdict, string Source)> Clusters = new()
    {
        ["a quorum is intact"] = ([Intact("a", 100), Intact("b", 90), Cut("c", 95, backend: 100)], Start, "a"),
        ["an intact quorum lacks committed entries"] = ([Intact("a", 100), Intact("b", 90), Intact("c", 90)], Rebuild, "a"),
        ["one is intact"] = ([Cut("a", 95, backend: 100), Intact("b", 100), Cut("c", 99, backend: 100)], Rebuild, "b"),
        ["the intact one is stale"] = ([Intact("c", 51), Cut("a", 45, backend: 111), Cut("b", 44, backend: 111)], Rebuild, "a"),
        ["the stale one has v2 writes"] = ([Intact("c", 51) with { LastV2Write = 51 }, Cut("a", 45, backend: 111)], Choose, "a"),
        ["each has lost another value"] = ([Intact("c", 41), Flipped("a", 241), Flipped("b", 241)], TryStart, "a"),
        ["a lost value has no peer to mend it"] = ([Flipped("a", 241), Cut("b", 40, backend: 41)], Choose, "a"),
        ["a loss in db may be of any size"] = ([Cut("a", 99, backend: 100) with { LosesState = true }, Intact("b", 99)], Choose, "b"),
        ["there is no other copy"] = ([Flipped("a", 100)], Rebuild, "a"),
        ["each has another gap"] = ([Gap("a", 41, 50), Gap("b", 61, 62)], TryStart, "b"),
        ["the backup has more"] = ([Intact("a", 90), Intact("b", 90), Backup], Rebuild, "backup"),
        ["a member is as good as the backup"] = ([Backup, Intact("a", 100)], Rebuild, "a"),
        ["a deposed leader has a longer log"] = ([Deposed, Cut("b", 46, backend: 49) with { Runs = Term3(46) }], Rebuild, "b"),
        ["a later term beats a longer tail"] = ([Deposed, Cut("b", 16, backend: 16) with { Runs = Term3(20) }], Rebuild, "b"),
        ["a quorum was rolled back"] = (
            [Intact("a", 54), Intact("b", 18) with { Runs = Term3(18) }, Intact("c", 18) with { Runs = Term3(18) }], Fork, "a"),
        ["a majority has founded it again"] = ([Seen("a", 9, "ab"), Seen("b", 9, "ab"), Seen("c", 50, "abc")], Fork, "c"),
        ["it was founded again, and has grown"] = ([Seen("a", 90, "ab"), Seen("c", 50, "abc")], Fork, "a"),
        ["one has stopped before another ran"] = ([Seen("a", 9, "ab"), Seen("b", 50, "abc"), Seen("c", 50, "abc")], Start, "b"),
        ["a db without a log is newer"] = ([Intact("c", 16), LoneBackend(76)], Choose, "lone"),
    };

    public static TheoryData<string> PairNames => [.. Pairs.Keys];

    public static TheoryData<string> ClusterNames => [.. Clusters.Keys];

    [Theory]
    [MemberData(nameof(PairNames))]
    public void A_copy_has_only_what_terms_and_indexes_show(string row) =>
        Assert.Equal(Pairs[row].Result, CopyComparison.Of(Pairs[row].Copy, Pairs[row].Other));

    [Theory]
    [MemberData(nameof(ClusterNames))]
    public void The_plan_has_steps_only_if_they_lose_nothing_that_another_copy_has_committed(string row)
    {
        var (copies, verdict, source) = Clusters[row];

        var plan = RecoveryPlan.Of(copies, wanted: null);

        Assert.Equal((verdict, source), (plan.Verdict, plan.Source.Name));
        Assert.Equal(verdict is Choose or Fork, !AdviceOf(plan).ListSteps().Any());
        Assert.All(copies, copy => Assert.StartsWith("Stop all", AdviceOf(RecoveryPlan.Of(copies, copy)).ListSteps().First()));
    }

    [Fact]
    public void The_losses_name_a_copy_with_more_and_a_member_that_was_not_examined()
    {
        var older = Intact("b", 90);

        var losses = string.Join('\n', AdviceOf(RecoveryPlan.Of([Intact("a", 100), older], older)).ListLosses());

        Assert.Matches("(?s)a has 10 committed entries that b may lack.*--from a.*c may have newer writes", losses);
    }

    [Fact]
    public void A_start_does_not_vouch_for_a_copy_that_cannot_be_compared()
    {
        var advice = AdviceOf(RecoveryPlan.Of([Intact("a", 51), Snapshot("b", term: 3, 120), Snapshot("c", term: 3, 120)], wanted: null));

        Assert.Equal("A quorum is intact, and no copy has committed further.", advice.Summary);
        Assert.Matches("^a cannot be compared with b,", Assert.Single(advice.ListLosses()));
        Assert.Matches("^Keep a copy of /a of a:", advice.ListSteps().First());
    }

    [Fact]
    public void A_restore_keeps_the_standby_and_asks_for_the_key()
    {
        var member = Intact("a", 90);
        var standby = new CopyMember("s", "s", IsVoter: false, ["http://s"], ClientUrls: []) { IsStandby = true };
        var plan = RecoveryPlan.Of([member with { Members = [.. member.Members, standby] }, Backup], wanted: null);

        var steps = string.Join('\n', new RecoveryAdvice(plan, "--backup-url b", isEncrypted: true).ListSteps());

        Assert.Matches("(?s)have --backup-key-file.*c=http://c,s=http://s --standby s --output-dir", steps);
    }

    [Theory]
    [InlineData("")]
    [InlineData("{}")]
    [InlineData("""{"name":"a","member":"a","cluster":"c","commit":1,"runs":[],"members":[null],"histories":[],"losses":[]}""")]
    public void What_is_no_report_is_refused(string text) => Assert.Null(Parse(text));

    [Fact]
    public void A_report_has_all_of_a_copy() => Assert.All(
        [Gap("a", 41, 50), Flipped("a", 9), LoneBackend(76)], static copy => Assert.Equivalent(copy, Parse(copy.ToReport()), strict: true));

    [Theory]
    [InlineData("utf-16")]
    [InlineData("utf-8")]
    public void A_report_may_be_saved_by_PowerShell(string name)
    {
        var (copy, encoding) = (Intact("a", 9), Encoding.GetEncoding(name));
        using var report = new MemoryStream([.. encoding.Preamble, .. encoding.GetBytes($"{copy.ToReport().Insert(80, "\r\n")}\r\n")]);

        Assert.Equivalent(copy, SurvivingCopy.Parse(report), strict: true);
    }

    [Fact]
    public void A_report_of_0_4_0_is_read() => Assert.Equal(["5e1f03a7"], Parse("""
        {"name":"a","member":"1","cluster":"c","commit":9,"runs":[{"term":2,"first":1,"last":9}],"histories":["5e1f03a7"],"losses":[],
        "members":[{"id":"1","name":"a","isVoter":true,"peerUrls":[],"clientUrls":[]}],"dataDirectory":"/data"}
        """)?.Timelines);

    [Fact]
    public void A_lone_db_is_restored_for_the_standby_too()
    {
        var member = Intact("a", 9);
        var standby = new CopyMember("s", "s", IsVoter: false, ["http://s"], ClientUrls: []) { IsStandby = true };
        var db = LoneBackend(76);
        var plan = RecoveryPlan.Of([member with { Members = [.. member.Members, standby] }, db], db);

        Assert.Matches("--snapshot .* --standby s", string.Join('\n', new RecoveryAdvice(plan, "", isEncrypted: false).ListSteps()));
    }

    [Fact]
    public void Members_of_one_name_stay_apart_in_a_rebuild()
    {
        var copy = Intact("a", 9);
        copy = copy with { Members = [.. copy.Members.Select(static member => member.Id is "c" ? member : member with { Name = "n" })] };

        Assert.Equal(["n-a", "n-b", "c"], RecoveryPlan.Of([copy], wanted: null).NewMembers.Select(static member => member.Name));
    }

    [Theory]
    [InlineData(100, "a", "--endpoints b member remove a")]
    [InlineData(90, "a", "--data-dir /a .* --initial-cluster b=http://b,c=http://c ")] // Only its copy has the last writes.
    [InlineData(100, "a,b", "--initial-cluster c=http://c ")]
    public void The_copy_of_a_member_that_is_gone_counts_but_does_not_vote(ulong lastOfOthers, string gone, string step)
    {
        SurvivingCopy[] copies = [Seen("a", 100, "abc"), Seen("b", lastOfOthers, "abc"), Seen("c", lastOfOthers, "abc")];

        var plan = RecoveryPlan.Of(copies, SurvivingBackup.None, wanted: null, gone.Split(','));

        Assert.Matches(step, string.Join('\n', AdviceOf(plan).ListSteps()));
    }

    [Theory]
    [InlineData(1_000_000_570, 2_000_000_500)]
    [InlineData(20, 1_000_000_000)]
    public void A_rebuild_repeats_no_revision_of_another_timeline(long reached, long bump)
    {
        var copy = Intact("a", 100);
        var backup = new SurvivingBackup(EndingAt(70), [EndingAt(reached)], Rivals: [], Unread: []);

        var plan = RecoveryPlan.Of([copy], backup, copy, gone: []);

        Assert.Matches($"--bump-revision {bump} ", string.Join('\n', AdviceOf(plan).ListSteps()));

        static SurvivingCopy EndingAt(long revision) => Backup with { End = new() { Revision = revision } };
    }

    [Fact]
    public void Pods_get_the_name_of_their_survivor()
    {
        var copy = Intact("a", 9);
        copy = copy with { Members = [.. copy.Members.Select(static pod => pod with { PeerUrls = [$"http://{pod.Name}.s.n.svc:2380"] })] };

        Assert.Matches("survivor=a,", new RecoveryAdvice(RecoveryPlan.Of([copy], wanted: null), "", isEncrypted: false).Notes);
    }

    private static SurvivingCopy? Parse(string text)
    {
        using var report = new MemoryStream(Encoding.UTF8.GetBytes(text));
        return SurvivingCopy.Parse(report);
    }

    private static RecoveryAdvice AdviceOf(RecoveryPlan plan) => new(plan, backupFlags: "", isEncrypted: false);

    private static CopyComparison Agrees(ulong common, ulong missing) => new(common, IsFork: false, missing, IsChecked: true);

    private static CopyComparison Unchecked(ulong common, ulong missing) => new(common, IsFork: false, missing, IsChecked: false);

    private static EntryRun[] Term3(ulong last) => [new(0, 1, 0), new(2, 1, 16), new(3, 17, last)];

    private static SurvivingCopy Log(string name, params EntryRun[] runs) => new(
        name, name, "c1", runs[^1].Last, [new(0, 1, 0), .. runs],
        [.. "abc".Select(static other => new CopyMember($"{other}", $"{other}", IsVoter: true, [$"http://{other}"], []))], [], [])
    {
        DataDirectory = $"/{name}",
        HasLogEnd = true,
        LastV2Write = 10,
    };

    private static SurvivingCopy Intact(string name, ulong last) => Log(name, new EntryRun(2, 1, last));

    private static SurvivingCopy Seen(string name, ulong last, string published) => Intact(name, last) with
    {
        Members = [.. Intact(name, last).Members.Select(row => row with { ClientUrls = published.Contains(row.Id[0]) ? [row.Id] : [] })],
    };

    private static SurvivingCopy Snapshot(string name, ulong term, ulong index) =>
        Intact(name, index) with { Runs = [new(term, index, index)], LastV2Write = index };

    private static SurvivingCopy Cut(string name, ulong last, ulong backend) =>
        Intact(name, last) with { IsDamaged = true, HasLogEnd = false, Commit = backend, BackendIndex = backend };

    private static SurvivingCopy Gap(string name, ulong first, ulong last) =>
        Log(name, new(2, 1, first - 1), new(2, last + 1, 100)) with { IsDamaged = true };

    private static SurvivingCopy Flipped(string name, ulong last) => Intact(name, last) with { IsDamaged = true, LostValues = 1 };

    private static SurvivingCopy LoneBackend(ulong index) =>
        Cut("lone", 0, index) with { Member = "", Runs = [new(0, 1, 0)], Members = [], LoneBackend = "/lone/db", LastV2Write = 0 };
}
