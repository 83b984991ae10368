using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Archive;
using Netcd.TestKit.Time;

namespace Netcd.Ctl.Tests.Archive;

public sealed class ArchiveWaiterTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_wait_is_said_once_everywhere(bool isTerminal)
    {
        using var errors = new StringWriter { NewLine = "\n" };
        using var console = new Terminal(Stream.Null, TextWriter.Null, errors) { IsErrorTerminal = isTerminal };
        var waiter = new ArchiveWaiter(console, new TestClock(DateTimeOffset.UnixEpoch));

        waiter.Pause(new IOException("503 SlowDown"), TimeSpan.Zero);
        waiter.Pause(new IOException("503 SlowDown"), TimeSpan.Zero);

        Assert.Equal("Waiting for the backup's store: 503 SlowDown\n", errors.ToString());
    }
}
