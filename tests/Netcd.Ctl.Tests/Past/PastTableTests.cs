using System.Globalization;
using System.Text.RegularExpressions;
using Netcd.Ctl.Tests.Differential;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Options;
using Netcd.Server.Startup.Pods;
using Netcd.TestKit.Logging;

namespace Netcd.Ctl.Tests.Past;

/// <summary>Every command that reads the past, before every kind of backup. Each gives the right answer, or fails and says why.</summary>
[Trait("Tier", "Integration")]
public sealed class PastTableTests(BackupSources sources) : IClassFixture<BackupSources>
{
    private static readonly string[] Commands = ["get", "export", "diff", "changes", "undo", "restore", "keep"];

    private static readonly string[] Kinds =
    [
        "current", "stopped", "stopped, new cluster", "gap", "before a lost object", "lost object", "restored", "restored, old timeline",
        "another cluster", "only v2",
    ];

    public static TheoryData<string, string> Cells => [.. from kind in Kinds from command in Commands select (kind, command)];

    [Theory, MemberData(nameof(Cells))]
    public async Task A_command_gives_the_right_answer_or_names_the_cause(string kind, string command)
    {
        var (writer, restored, emptied, times) = (sources.Writer.Url, sources.Restored.Url, sources.Emptied.Url, sources.Times);
        const string HasStopped = "(complete only until|lacks the changes after) .*revision 2";
        var (backup, cluster, time, cause) = kind switch
        {
            "current" => ("current", writer, times.Blue, null),
            "stopped" => ("stopped", writer, "1m", HasStopped),
            "stopped, new cluster" => ("stopped", emptied, "1m", HasStopped), // Its revision is lower than the backup's.
            "gap" => ("gap", writer, times.InGap, "(a gap|lacks the changes) between .*revision 2"),
            "before a lost object" => ("lost", writer, times.Blue, null),
            "lost object" => ("lost", writer, times.Last, "is missing"),
            "restored" => ("restored", restored, times.Blue, $"--history {sources.Timeline}"),
            "restored, old timeline" => ("restored", restored, times.Blue, null),
            "another cluster" => ("current", emptied, times.Blue, command == "undo" ? "add --other-cluster" : null),
            _ => ("v2", emptied, sources.BlueInV2, (string?)null),
        };
        var name = Regex.Replace(kind, @"\W+", "-");
        (string[] Words, string Answer) line = command switch
        {
            "get" => (["get", "/app/color", "--at", time], "^(/app/color\n)?blue\n$"),
            "export" => (["export", "/app", "--at", time], "\"color\": \"blue\""),
            "diff" => (["diff", "/app/color", "--at", time], cluster == emptied ? "absent now\n.*\n-blue\n$" : "\n-blue\n\\+red\n$"),
            "changes" => (["archive", "changes", "/app/color", "--since", time, "--until", time], $"^{time} .* PUT /app/color\n$"),
            "undo" => (["undo", "/app/color", "--at", time, .. cause is null ? ["--dry-run"] : (string[])[]], "/app/color: (red -> )?blue"),
            "restore" => (["restore", "--at", time, "--output-dir", sources.PathOf($"of-{name}")], $"^Restored {time} "),
            _ => (["archive", "keep", name, "--at", time], $"^Kept {name} .*: {time} "),
        };
        string[] arguments =
        [
            "--endpoints", cluster, .. line.Words, "--backup-url", sources.PathOf(backup),
            .. kind == "restored, old timeline" ? ["--history", sources.Timeline] : (string[])[],
            .. (kind, command) is ("stopped, new cluster", "undo") ? ["--other-cluster"] : (string[])[],
        ];

        var result = await (backup == "stopped" ? Netcdctl.RunLaterAsync(arguments) : RunAsync(arguments));

        var covered = command is "restore" or "keep" ? "" : $"this reads the {(backup == "v2" ? "v2" : ".*v3")}.* keys of history .* to ";
        Assert.True(
            cause is null
                ? result.ExitCode == 0 && Regex.IsMatch(result.Output, line.Answer) && Regex.IsMatch(result.Errors, covered)
                : result is { ExitCode: 1, Output: "" } && Regex.IsMatch(result.Errors, $"Error: .*{cause}"),
            result.ToString());
    }

    [Theory]
    [InlineData("current", "blue", null)]
    [InlineData("stopped", "later", "complete only until .*revision 2")]
    [InlineData("gap", "in the gap", "a gap between .*revision 2")]
    [InlineData("lost", "blue", null)]
    [InlineData("lost", "last", "is missing")]
    [InlineData("restored", "blue", null)] // A pod can ask nobody, so it takes the timeline of that time.
    [InlineData("v2", "blue in v2", null)]
    public void A_pod_restores_the_right_point_and_logs_what_was_covered_or_names_the_cause(string backup, string when, string? cause)
    {
        var log = new RecordingLog();
        var time = TimeOf(when);
        var options = new MemberOptions
        {
            Name = "s-0",
            DataDirectory = sources.PathOf($"pod of {backup} at {when}"),
            AdvertisePeerUrls = ["http://127.0.0.1:2380"],
            Archive = new ArchiveOptions(sources.PathOf(backup)),
        };

        var wait = PodRestore.FromBackup(options, new PointInTime { Time = time }, includesDeleted: false, log);

        var (point, timeline) = backup == "v2" ? (sources.BlueInV2, @"\w+") : ($@"{sources.Times.Blue} \(revision 3", sources.Timeline);
        Assert.Matches(cause ?? $"restored the backup to {point}.* of history {timeline} from .* to ", wait?.Reason ?? log.All);
        Assert.Equal(cause is null, Directory.Exists(Path.Combine(options.DataDirectory, "member", "wal")));
    }

    /// <summary>A member reads only its own backup. The key is /app/color, and its value red.</summary>
    [Theory]
    [InlineData("current", "now", 200, """api":3,"from":"[^"]+","to":"[^"]+","isCurrent":true,"gaps":\[\]},"kvs":.*"value":"cmVk""")]
    [InlineData("restored", "now", 200, """revision":1000000005,"coverage":{"history":"\w+",.*"value":"cmVk""")]
    [InlineData("restored", "blue", 409, "give netcdctl --history ")]
    [InlineData("v2", "now", 200, """api":3,.*"kvs":\[\]""")]
    public async Task The_console_gets_the_right_keys_with_what_was_covered_or_the_cause(
        string backup, string when, int status, string body)
    {
        var member = backup == "current" ? sources.Writer : backup == "restored" ? sources.Restored : sources.Emptied;
        var seconds = TimeOf(when).ToUnixTimeSeconds();

        var response = await member.Server.GetAsync($"/netcd/backup/keys?at={seconds}&key=L2FwcC9j&range_end=L2FwcC9k");

        Assert.Matches(body, response.Body);
        Assert.Equal(status, response.Status);
    }

    [Fact]
    public async Task A_diff_with_another_cluster_says_that_this_writes_another_timeline() => Assert.Contains(
        "The cluster writes history ",
        (await sources.Emptied.RunAsync("diff", "/app/", "--revision", "3", "--backup-url", sources.PathOf("current"))).Errors,
        StringComparison.Ordinal);

    [Fact]
    public async Task A_list_of_changes_says_which_part_of_its_period_is_missing()
    {
        string[] changes = ["archive", "changes", "/app/", "--backup-url"];
        var overGap = await RunAsync([.. changes, sources.PathOf("gap"), "--since", "1h", "--until", sources.Times.Last]);
        var beyondEnd = await Netcdctl.RunLaterAsync([.. changes, sources.PathOf("stopped"), "--since", "1h"]);
        var end = beyondEnd.Errors.Split("give --until ")[1].TrimEnd('\n', '.');
        var advised = await Netcdctl.RunLaterAsync([.. changes, sources.PathOf("stopped"), "--since", "1h", "--until", end]);
        var whole = await Netcdctl.RunLaterAsync([.. changes, sources.PathOf("stopped")]);

        Assert.Equal((0, 1, 0, 0), (overGap.ExitCode, beyondEnd.ExitCode, advised.ExitCode, whole.ExitCode));
        Assert.Matches("with a gap from .*\nThe backup lacks the changes before .*\nThe backup lacks the changes between ", overGap.Errors);
        Assert.Matches("where it has stopped.\nThe backup lacks the changes after ", whole.Errors);
        Assert.All([beyondEnd, advised, whole], static one => Assert.EndsWith("PUT /app/color\n", one.Output, StringComparison.Ordinal));
    }

    [Fact]
    public async Task No_change_in_a_restored_cluster_is_an_answer_only_for_the_time_since_the_restore()
    {
        string[] backup = ["--backup-url", sources.PathOf("restored")];
        var newest = Regex.Match((await RunAsync(["archive", "list", .. backup])).Output, @"history (\w+) .*\(revision 1000").Groups[1];
        string[] changes = ["archive", "changes", "/app/", .. backup, "--history", newest.Value];

        var longer = await RunAsync([.. changes, "--since", "1h"]);

        Assert.Equal(0, (await RunAsync(changes)).ExitCode);
        Assert.True(longer.ExitCode == 1 && longer.Errors.Contains($"--history {sources.Timeline}", StringComparison.Ordinal), $"{longer}");
    }

    [Fact]
    public async Task Two_points_of_v2_are_compared_without_a_cluster_and_a_line_of_v3_does_not_find_nothing()
    {
        string[] backup = ["--backup-url", sources.PathOf("v2")];
        var last = (await RunAsync(["archive", "changes", "/app", .. backup])).Output.TrimEnd().Split('\n')[^1].Split(' ')[0];

        var diff = await RunAsync(["diff", "/app", "--at", sources.BlueInV2, "--to-at", last, "--name-only", "--exit-code", .. backup]);
        var prefix = await RunAsync(["get", "/app", "--prefix", "--at", sources.BlueInV2, .. backup]);

        Assert.Equal((5, "DELETE /app/color\n"), (diff.ExitCode, diff.Output));
        Assert.True(prefix.ExitCode == 1 && prefix.Errors.Contains("has only v2 keys there", StringComparison.Ordinal), prefix.ToString());
    }

    /// <summary>A bucket that keeps versions shows the deleted point again with <c>--include-deleted</c>.</summary>
    [Fact]
    public async Task Two_kept_points_of_one_name_need_a_choice()
    {
        foreach (var revision in (string[])["3", "4"])
        {
            sources.Copy("current", revision);
            await RunAsync("archive", "keep", "twice", "--revision", revision, "--backup-url", sources.PathOf(revision));
        }

        sources.Copy("3", "4");
        string[] get = ["get", "/app/color", "--kept", "twice", "--backup-url", sources.PathOf("4")];

        Assert.Matches("2 kept points named twice.*\n.*revision 3.*\n.*revision 4", (await RunAsync(get)).Errors);
        Assert.Equal("/app/color\nblue\n", (await RunAsync([.. get, "--revision", "3"])).Output);
        Assert.Equal("/app/color\nred\n", (await RunAsync([.. get, "--revision", "4"])).Output);
    }

    private DateTimeOffset TimeOf(string when) => when switch
    {
        "now" => DateTimeOffset.UtcNow.AddSeconds(1), // The console cuts off the fraction.
        "later" => DateTimeOffset.UtcNow.AddMinutes(10),
        "blue" => DateTimeOffset.Parse(sources.Times.Blue, CultureInfo.InvariantCulture),
        "last" => DateTimeOffset.Parse(sources.Times.Last, CultureInfo.InvariantCulture),
        "in the gap" => DateTimeOffset.Parse(sources.Times.InGap, CultureInfo.InvariantCulture),
        _ => DateTimeOffset.Parse(sources.BlueInV2, CultureInfo.InvariantCulture),
    };

    private static Task<CtlResult> RunAsync(params string[] arguments) =>
        Netcdctl.RunAsync("netcdctl", [.. Netcdctl.TimeoutFlags, .. arguments], input: "");
}
