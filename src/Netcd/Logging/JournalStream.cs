using System.Globalization;
using System.Net.Sockets;
using Netcd.Platform;

namespace Netcd.Logging;

/// <summary>Writes to systemd's journal in its native protocol: one datagram per entry, one line per field.</summary>
internal sealed class JournalStream : WriteOnlyStream
{
    private const string SocketPath = "/run/systemd/journal/socket";
    private const byte Terminator = 0; // Ends each entry and never occurs inside one.

    /// <summary>The default datagram size limit. Longer entries are truncated.</summary>
    private const int EntryBytesMax = 128 * 1024;

    private readonly Socket _socket;

    private JournalStream(Socket socket) => _socket = socket;

    /// <summary>Whether systemd has connected stderr to the journal. If so, entries are sent natively, with their level.</summary>
    public static bool IsStderrConnected => Environment.GetEnvironmentVariable("JOURNAL_STREAM") is { } stream
        && File.Exists(SocketPath)
        && IsStderr(stream, SystemProcess.Current.ReadStandardErrorTarget());

    /// <exception cref="IOException">The journal's socket is unavailable.</exception>
    public static JournalStream Open(string path = SocketPath)
    {
        Socket? socket = null;
        try
        {
            socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified); // Windows has no such sockets.
            socket.Connect(new UnixDomainSocketEndPoint(path));
            return new JournalStream(socket);
        }
        catch (SocketException failure)
        {
            socket?.Dispose();
            throw new IOException(
                $"can't find journal (dial unixgram {path}: {failure.Message}); give --log-outputs=stderr where systemd does not run");
        }
    }

    /// <summary>Formats an entry for <see cref="Write(ReadOnlySpan{byte})"/>, with the same fields as etcd.</summary>
    public static string FormatEntry(in LogEntry entry, string text) => string.Create(
        CultureInfo.InvariantCulture,
        $"PRIORITY={PriorityOf(entry.Level)}\nPACKAGE={entry.Package}\nSYSLOG_IDENTIFIER={Identifier}\nMESSAGE="
            + $"{LogLine.EscapeText(text.TrimEnd('\n'))}\n\0");

    /// <summary>JOURNAL_STREAM holds the socket's device and inode, and the descriptor's link reads "socket:[inode]".</summary>
    public static bool IsStderr(string journalStream, string? target) =>
        journalStream.Split(':') is [_, var inode] && target == $"socket:[{inode}]";

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        foreach (var part in buffer.Split(Terminator))
        {
            var entry = buffer[part];
            if (entry.IsEmpty)
            {
                continue;
            }

            try
            {
                _socket.Send(entry.Length > EntryBytesMax ? [.. entry[..EntryBytesMax], (byte)'\n'] : entry);
            }
            catch (SocketException failure)
            {
                throw new IOException(failure.Message, failure);
            }
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _socket.Dispose();
        }

        base.Dispose(disposing);
    }

    private static string Identifier { get; } = Path.GetFileName(Environment.ProcessPath) ?? "netcd";

    /// <summary>Maps a level to its syslog(3) priority.</summary>
    private static int PriorityOf(EtcdLevel level) => level switch
    {
        EtcdLevel.Critical => 2,
        EtcdLevel.Error => 3,
        EtcdLevel.Warning => 4,
        EtcdLevel.Notice => 5,
        EtcdLevel.Info => 6,
        _ => 7,
    };
}
