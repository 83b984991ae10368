using System.Net.Sockets;
using System.Text;
using Netcd.Logging;
using Netcd.TestKit.Processes;

namespace Netcd.Tests.Logging;

public sealed class JournalStreamTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Each_entry_is_a_datagram_with_the_fields_that_etcd_sends()
    {
        var path = _directory.Child("socket");
        using var journal = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        journal.Bind(new UnixDomainSocketEndPoint(path));
        var warning = new LogEntry(
            TimeProvider.System.GetLocalNow(), EtcdLevel.Warning, "rafthttp", EventId: default, "the text", Values: null);

        using (var stream = JournalStream.Open(path))
        {
            stream.Write(Encoding.UTF8.GetBytes(
                JournalStream.FormatEntry(warning, "the\ntext")
                    + JournalStream.FormatEntry(warning with { Level = EtcdLevel.Critical }, "end")));
        }

        Assert.Equal(["PRIORITY=4", "PACKAGE=rafthttp", "MESSAGE=the\\x0atext"], Receive(journal));
        Assert.Equal(["PRIORITY=2", "PACKAGE=rafthttp", "MESSAGE=end"], Receive(journal));
    }

    [Fact]
    public void Without_a_journal_the_error_says_what_to_give_instead() => Assert.Contains(
        "--log-outputs=stderr",
        Assert.Throws<IOException>(() => JournalStream.Open(_directory.Child("none"))).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("8:4711", "socket:[4711]", true)]
    [InlineData("8:4711", "socket:[12]", false)] // The variable was inherited, and stderr was redirected.
    [InlineData("8:4711", null, false)]
    public void Only_a_stderr_that_systemd_connected_is_replaced(string variable, string? target, bool expected) =>
        Assert.Equal(expected, JournalStream.IsStderr(variable, target));

    private static string[] Receive(Socket journal)
    {
        var buffer = new byte[1000];
        var length = journal.Receive(buffer);
        return
        [
            .. Encoding.UTF8.GetString(buffer, 0, length).Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Where(field => !field.StartsWith("SYSLOG_IDENTIFIER=", StringComparison.Ordinal)),
        ];
    }
}
