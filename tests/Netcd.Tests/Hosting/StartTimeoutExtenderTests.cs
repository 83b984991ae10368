using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk.Files;
using Netcd.Hosting;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;

namespace Netcd.Tests.Hosting;

public sealed class StartTimeoutExtenderTests
{
    [Fact]
    public void Only_progress_before_the_end_of_the_start_asks_for_more_time()
    {
        using var directory = new TemporaryDirectory();
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint(directory.Child("notify")));
        var (clock, files) = (new TestClock(DateTimeOffset.UnixEpoch), new PhysicalFileSystem());
        using var file = files.Open(directory.Child("db"), FileOpenMode.CreatePrivate);
        var much = new byte[StartTimeoutExtender.ProgressBytesMin];
        using (new StartTimeoutExtender(directory.Child("notify"), () => files.TransferredBytes, clock, NullLogger.Instance))
        {
            file.Write(offset: 0, "a vote"u8);
            Assert.Null(Pass());

            file.Write(offset: 0, much);
            Assert.Equal("EXTEND_TIMEOUT_USEC=90000000", Pass());
            Assert.Null(Pass());

            file.Read(offset: 0, much);
            Assert.Equal("EXTEND_TIMEOUT_USEC=90000000", Pass());
        }

        file.Read(offset: 0, much);
        Assert.Null(Pass());

        string? Pass()
        {
            clock.Advance(StartTimeoutExtender.Interval);
            var message = new byte[64];
            return systemd.Available == 0 ? null : Encoding.ASCII.GetString(message, 0, systemd.Receive(message));
        }
    }
}
