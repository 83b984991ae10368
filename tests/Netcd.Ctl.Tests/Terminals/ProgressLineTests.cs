using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output.Progress;

namespace Netcd.Ctl.Tests.Terminals;

public sealed class ProgressLineTests : IDisposable
{
    private readonly ProgressScreen _screen = new(isTerminal: true);

    private ProgressLine Line => _screen.Console.Progress;

    public void Dispose() => _screen.Dispose();

    [Fact]
    public void Short_work_shows_nothing()
    {
        using (Line.Begin("saving", ProgressUnit.Bytes, total: 100))
        {
            Assert.Equal("", _screen.After(seconds: 1.9));
        }

        Assert.Equal("", _screen.After(seconds: 10));
        Assert.Empty(_screen.Clock.ListDueTimes());
    }

    [Fact]
    public void A_known_number_of_keys_has_a_bar_from_its_start()
    {
        using var step = Line.Begin("writing", ProgressUnit.Keys, total: 300);
        Assert.Equal("", _screen.After(seconds: 1));

        step.Add(amount: 100);

        Assert.Equal($"[100 of 300 [{"##########",-30}] 100/s, 2s left]", _screen.Take());
    }

    [Fact]
    public void Without_a_terminal_there_is_neither_a_line_nor_a_timer()
    {
        using var piped = new ProgressScreen(isTerminal: false);
        using var step = piped.Console.Progress.Begin("saving", ProgressUnit.Bytes, total: 100);

        Assert.Empty(piped.Clock.ListDueTimes());
        Assert.Equal("", piped.After(seconds: 10));
    }

    [Theory]
    [InlineData(true, "--write-out=json", "", false)]
    [InlineData(true, "--hex", "json", false)]
    [InlineData(true, "--write-out=table", "", true)]
    [InlineData(false, "--output=json", "", false)]
    [InlineData(false, "--output=simple", "", true)]
    public async Task Output_for_a_program_on_the_same_terminal_gets_no_line(bool isV3, string flag, string variable, bool isShown)
    {
        var global = new ParsedFlags(isV3 ? V3GlobalFlags.All : GlobalFlags.All);
        Assert.Null(PosixFlagParser.Parse([flag], global));
        var shown = "";
        var command = new Command("slow", "")
        {
            Activity = "hashing",
            Run = _ => Task.FromResult((shown = _screen.After(seconds: 5)).Length),
        };

        await command.RunWithProgressAsync(
            new Invocation(new([]), global, _screen.Console, new Dictionary<string, string> { ["ETCDCTL_WRITE_OUT"] = variable }));

        Assert.Equal(isShown, shown != "");
    }

    [Fact]
    public void The_time_left_follows_the_recent_rate()
    {
        using var step = Line.Begin("saving", ProgressUnit.Bytes, total: 20_000_000_000);

        Assert.Equal("[saving: 6.0 of 20.0 GB, 200 MB/s, 1m10s left]", Work(bytesPerSecond: 200_000_000));
        Assert.Equal("[saving: 7.5 of 20.0 GB, 50 MB/s, 4m10s left]", Work(bytesPerSecond: 50_000_000));
        Assert.Equal("[saving: 7.5 of 20.0 GB, 0 MB/s, 1m30s elapsed]", Work(bytesPerSecond: 0));

        string Work(long bytesPerSecond) => Enumerable.Range(0, 60).Select(_ =>
        {
            step.Add(bytesPerSecond / 2);
            return _screen.After(seconds: 0.5);
        }).ToList()[^1];
    }

    [Fact]
    public void The_newest_step_is_shown_and_the_end_of_the_last_erases_the_line()
    {
        using (Line.Begin("undoing"))
        {
            using (var inner = Line.Begin("reading", ProgressUnit.Keys, total: null))
            {
                inner.Add(amount: 8_000);
                Assert.Equal("[reading: 8,000 keys, 2,000/s, 4s elapsed]", _screen.After(seconds: 4));
            }

            Assert.Equal("[undoing: 1h00m elapsed]", _screen.After(seconds: 3_600));
        }

        Assert.Equal("~", _screen.Take());
    }

    [Fact]
    public void Every_output_erases_the_line_first()
    {
        using var step = Line.Begin("waiting");
        var console = _screen.Console;
        Action[] writes = [() => console.Output.WriteLine("a"), () => console.Errors.WriteLine('a'), () => console.WriteBytes("a\n"u8)];
        foreach (var write in writes)
        {
            Assert.StartsWith("[waiting: ", _screen.After(seconds: 2), StringComparison.Ordinal);
            write();
            Assert.Equal("~a\n", _screen.After(seconds: 0.5));
        }
    }

    [Fact]
    public void A_prompt_stays_until_it_is_answered()
    {
        using var step = Line.Begin("undoing");
        _screen.After(seconds: 2);

        _screen.Console.Errors.Write("Go on? ");
        Assert.Equal("~Go on? ", _screen.After(seconds: 60));

        _screen.Console.ReadInputLine();
        Assert.Equal("[undoing: 1m03s elapsed]", _screen.After(seconds: 1));
    }

    [Fact]
    public async Task The_first_page_of_a_range_gives_the_total()
    {
        RangeResponse[] pages = [new() { Count = 3, Kvs = { new KeyValue() } }, new() { Count = 2, Kvs = { new KeyValue() } }];
        var shown = new List<string>();

        await foreach (var _ in pages.ToAsyncEnumerable().ShowProgress(Line, "reading"))
        {
            shown.Add(_screen.After(seconds: 2));
        }

        Assert.Equal(["[reading: 0 of 3 keys, 0/s, 2s elapsed]", "[reading: 1 of 3 keys, 0.3/s, 8s left]"], shown);
        Assert.Equal("~", _screen.Take());
    }

    [Theory]
    [InlineData(80, "verifying (?.db): 1.0 of 9.0 GB, 100 MB/s, 1m20s left")]
    [InlineData(53, "verifying (?.db): 1.0 of 9.0 GB, 1m20s left")] // The last column stays free.
    [InlineData(40, "1.0 of 9.0 GB, 100 MB/s, 1m20s left")]
    [InlineData(30, "1.0 of 9.0 GB, 1m20s left")]
    [InlineData(20, "1m20s left")]
    [InlineData(5, "")]
    public void A_narrow_terminal_gets_fewer_figures(int columns, string text)
    {
        var reading = new ProgressReading("verifying", TimeSpan.FromSeconds(10))
        {
            Part = "\n.db",
            Unit = ProgressUnit.Bytes,
            Done = 1_000_000_000,
            Total = 9_000_000_000,
            PerSecond = 1e8,
        };

        Assert.Equal(text, ProgressText.Format(reading, columns));
    }
}
