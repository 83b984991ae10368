using System.Text;

namespace Netcd.Platform.Windows;

/// <summary>Writes each line as an event to the Application log. It stands in for the standard streams, which a service lacks.</summary>
internal sealed class EventLogStream : WriteOnlyStream
{
    private const ushort Information = 4;
    private const int LineBytesMax = 31_000; // ReportEvent accepts 31,839 characters. Longer lines are truncated.

    private static readonly nint Log = Advapi32.RegisterEventSource(server: null, "netcd");

    public override unsafe void Write(ReadOnlySpan<byte> buffer)
    {
        foreach (var range in buffer.Split((byte)'\n'))
        {
            var line = buffer[range];
            if (line.IsEmpty)
            {
                continue;
            }

            fixed (char* text = Encoding.UTF8.GetString(line[..Math.Min(line.Length, LineBytesMax)]))
            {
                var first = text;
                SystemCallException.ThrowIfFailed(WindowsErrors.Of(Advapi32.ReportEvent(
                    Log, Information, category: 0, eventId: 0, user: 0, stringCount: 1, dataBytes: 0, &first, data: 0)));
            }
        }
    }
}
