using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Archive;
using Netcd.TestKit.Time;

namespace Netcd.Ctl.Tests.Archive;

public sealed class ArchiveProgressTests
{
    [Theory]
    [InlineData(true, "<0.1 MB of the backup read, in 1 object<0.3 MB of the backup read, in 3 objects<")]
    [InlineData(false, "")]
    public void Progress_is_for_a_terminal_and_a_wait_is_said_once_everywhere(bool isTerminal, string shown)
    {
        var clock = new TestClock(DateTimeOffset.UnixEpoch);
        using var errors = new StringWriter();
        using var console = new Terminal(Stream.Null, TextWriter.Null, errors) { IsErrorTerminal = isTerminal };
        var progress = new ArchiveProgress(console, clock);

        progress.Add(bytes: 100_000);
        progress.Add(bytes: 100_000);
        clock.Advance(TimeSpan.FromSeconds(1));
        progress.Add(bytes: 100_000);
        progress.Pause(new IOException("503 SlowDown"), TimeSpan.Zero);
        progress.Pause(new IOException("503 SlowDown"), TimeSpan.Zero);
        progress.End();

        Assert.Equal(
            $"{shown}Waiting for the backup's store: 503 SlowDown\n",
            errors.ToString().Replace("\r\u001b[K", "<", StringComparison.Ordinal));
    }
}
