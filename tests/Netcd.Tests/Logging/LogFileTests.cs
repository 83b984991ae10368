using System.Diagnostics;
using System.Runtime.Versioning;
using Netcd.Logging;
using Netcd.TestKit.Processes;

namespace Netcd.Tests.Logging;

public sealed class LogFileTests
{
    [Fact]
    [SupportedOSPlatform("linux")]
    public void A_write_blocked_on_a_full_pipe_does_not_block_reopening_or_closing()
    {
        const int MoreThanFits = 1 << 20;
        using var directory = new TemporaryDirectory();
        var path = directory.Child("pipe");
        using (var mkfifo = Process.Start("mkfifo", [path]))
        {
            mkfifo.WaitForExit();
        }

        using var file = new LogFile(path, "audit log of --audit-log", isPrivate: true);
        using var reader = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
        var writer = new Thread(() => file.Write(new byte[MoreThanFits])) { IsBackground = true };
        writer.Start();
        reader.ReadExactly(new byte[1]); // The write has now started, and cannot complete.

        file.Reopen();
        file.Dispose();

        reader.ReadExactly(new byte[MoreThanFits - 1]);
        writer.Join();
    }
}
