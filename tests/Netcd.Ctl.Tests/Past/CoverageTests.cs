using System.Globalization;
using System.Text.RegularExpressions;
using Netcd.Client.Keys;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tests.Archive;
using Netcd.Ctl.Tests.Undo;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Past;

/// <summary>An answer holds only for what was read: the time, the API, the key and its lease.</summary>
[Trait("Tier", "Integration")]
public sealed class CoverageTests : ContinuousBackupTest
{
    public CoverageTests() => Backup = ["--backup-url", Folder.Child("backup")];

    [Fact]
    public async Task A_reader_waits_for_the_heartbeat_of_an_idle_cluster()
    {
        var options = new ServerOptions { DataDir = Folder.Child("data") };
        using (var first = await StartAsync(NetcdProgram, options))
        {
            await first.PutAsync("key", "value");
            await WaitForAsync("(revision 2,");
        }

        var end = Regex.Match((await RunAsync("get", "key")).Errors, @"\) to (\S+)").Groups[1].Value;
        var time = DateTimeOffset.Parse(end, CultureInfo.InvariantCulture).AddMilliseconds(2001); // Times are accurate to two seconds.

        // A member stores a heartbeat when it starts, which saves the test the wait for the next.
        Task<BothApisFixture.TestMember>? restart = null;
        using var output = new StringWriter { NewLine = "\n" };
        using var errors = new InterruptedWriter(() => restart = Task.Run(() => StartAsync(NetcdProgram, options)));
        using var console = new Terminal(Stream.Null, output, errors);
        await Program.RunAsync("netcdctl", ["get", "key", "--at", $"{time:O}", .. Backup], console, S3.Variables);
        using var second = await restart!; // Each result has a note.

        Assert.StartsWith("Waiting for the backup's writer", errors.ToString(), StringComparison.Ordinal);
        Assert.Equal("key\nvalue\n", output.ToString());
    }

    [Fact]
    public async Task No_change_until_now_is_no_answer_if_the_writer_has_just_died()
    {
        using (var member = await StartAsync(NetcdProgram, new ServerOptions { DataDir = Folder.Child("data") }))
        {
            await WaitForAsync("1 base");
            await member.PutAsync("key", "value");
            await WaitForAsync("(revision 2,");
        }

        var since = (await SucceedAsync("archive", "changes", "key")).Split(' ')[0];
        using var errors = new StringWriter();
        using var console = new Terminal(Stream.Null, TextWriter.Null, errors) { Clock = new SkippingClock() };

        var exitCode = await Program.RunAsync("netcdctl", ["archive", "changes", "b", "--since", since, .. Backup], console, S3.Variables);

        Assert.Equal(1, exitCode);
        Assert.Contains("The backup lacks the changes after ", errors.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_diff_shows_a_lease_or_TTL_that_came_or_went_and_refuses_an_unknown_key_and_an_unclear_API()
    {
        using var member = await StartAsync(NetcdProgram, new ServerOptions { DataDir = Folder.Child("data") });
        var (v2, hour) = (member.V2.Keys, new WriteOptions { TimeToLive = TimeSpan.FromHours(1) });
        await WaitForAsync("1 base");
        await Task.WhenAll(
            v2.SetAsync("/app/came", "1"), v2.SetAsync("/app/went", "1", hour), v2.SetDirectoryAsync("/app/empty", new WriteOptions()),
            v2.SetDirectoryAsync("/app/filled", new WriteOptions()), v2.SetAsync("/app/expiring/key", "1"));
        await member.PutAsync("/app/came", "1");
        await member.PutAsync("/app/went", "1", await GrantAsync());
        await member.PutAsync("/app/renewed", "1", await GrantAsync());
        await Task.WhenAll(
            v2.SetAsync("/app/came", "1", hour), v2.SetAsync("/app/went", "1"),
            v2.DeleteAsync("/app/empty", new DeleteOptions { Directory = true }),
            v2.SetAsync("/app/filled/key", "1"), v2.SetAsync("/app/_hidden", "1"),
            v2.SetDirectoryAsync("/app/expiring", new WriteOptions { PreviousExists = true, TimeToLive = hour.TimeToLive }));
        await member.PutAsync("/app/came", "1", await GrantAsync());
        await member.PutAsync("/app/went", "1");
        await member.PutAsync("/app/renewed", "1", await GrantAsync());
        await WaitForAsync("(revision 7,");
        string[] diff = ["--endpoints", member.Url, "diff", "--revision", "4"];
        const string OfV2 = "UPDATE /app/came\nDELETE /app/empty/\nUPDATE /app/expiring/\nCREATE /app/filled/key\nUPDATE /app/went\n";

        Assert.Contains("Give --api 2 or --api 3", (await RunAsync([.. diff, "/app/"])).Errors, StringComparison.Ordinal);
        Assert.Matches(
            @"^--- /app/came.*\n.*\n\\ It has got a lease.*\n--- /app/went.*\n.*\n\\ It has lost its lease.*\n$",
            await SucceedAsync([.. diff, "/app/", "--api=3"]));
        Assert.Equal(OfV2, await SucceedAsync([.. diff, "/app", "--api=2", "--name-only"]));
        Assert.Equal($"CREATE /app/_hidden\n{OfV2}", await SucceedAsync([.. diff, "/app", "--api=2", "--name-only", "--to-revision=7"]));
        Assert.Equal("", await SucceedAsync([.. diff, "/app/renewed", "--exit-code"]));
        Assert.All(
            [
                await RunAsync([.. diff, "/ap/", "--api=2"]), await RunAsync([.. diff, "/ap/", "--api=3"]),
                await RunAsync([.. diff, "/ap/", "--to-revision=7"]), await member.RunAsync("diff", "/app/cam", "--exact", "--revision=4"),
            ],
            static typo => Assert.True(typo.ExitCode == 1 && typo.Errors.Contains("at either point", StringComparison.Ordinal), $"{typo}"));

        async Task<long> GrantAsync() => (await member.V3.Leases.GrantAsync(new() { TTL = 3600 })).ID;
    }

    [Theory]
    [InlineData("keys.json")]
    [InlineData("keys.yaml")]
    public async Task An_import_into_an_empty_cluster_takes_the_API_of_its_file_and_a_file_without_one_is_imported_as_ever(string name)
    {
        using var member = await BothApisFixture.TestMember.StartNetcdAsync(Folder.Child("data"));
        var file = Folder.Child(name);
        await member.V2.Keys.SetAsync("/app/color", "blue");
        await member.RunAsync("export", "/app", file);
        await member.V2.Keys.DeleteAsync("/app", new DeleteOptions { Recursive = true });

        var imported = await member.RunAsync("import", file, "/app");

        Assert.StartsWith("1 change was made to /app; 1 key", imported.Errors, StringComparison.Ordinal);
        Assert.Equal(("blue", ""), (await member.V2.Keys.FindValueAsync("/app/color"), await member.ListAsync("")));
        await member.RunAsync("import", file, "/asked", "--api=3");
        await File.WriteAllTextAsync(file, """{"color": "red"}""");
        await member.RunV2Async("import", file, "/app");
        Assert.Equal(("red", "/asked/color=blue"), (await member.V2.Keys.FindValueAsync("/app/color"), await member.ListAsync("")));
    }

    [Fact]
    public async Task An_export_of_a_snapshot_has_the_large_values_of_its_point_in_time()
    {
        using var member = await BothApisFixture.TestMember.StartNetcdAsync(Folder.Child("data"));
        await Task.WhenAll(Enumerable.Range(0, 40).Select(number => member.PutAsync($"/app/{number}", new string('v', number * 333))));
        var expected = await member.RunAsync("export", "/app");
        await member.PutAsync("/app/39", new string('w', 5000));
        await member.RunAsync("snapshot", "save", Folder.Child("saved.db"));

        Assert.Equal(expected, await member.RunAsync("export", "/app", "--snapshot", Folder.Child("saved.db"), "--revision", "41"));
    }

    /// <summary>Begins ten seconds from now, and passes each wait at once.</summary>
    private sealed class SkippingClock : TimeProvider
    {
        private TimeSpan _skipped = TimeSpan.FromSeconds(10);

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + _skipped;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _skipped += dueTime;
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
