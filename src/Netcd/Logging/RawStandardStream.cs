using System.Runtime.InteropServices;
using System.Text;

namespace Netcd.Logging;

/// <summary>
/// Raw stdout or stderr. The streams of <see cref="System.Console"/> first send initialization codes to a terminal, which end up in
/// every log captured from one.
/// </summary>
internal sealed partial class RawStandardStream : WriteOnlyStream
{
    private const int Interrupted = 4;
    private const int WouldBlock = 11;
    private const int BrokenPipe = 32;
    private const int BrokenPipeExitCode = 141; // What a shell reports for a program killed by SIGPIPE.
    private const short Writable = 4;

    private readonly int _descriptor;

    private RawStandardStream(int descriptor) => _descriptor = descriptor;

    public static Stream Output() => OperatingSystem.IsLinux() ? new RawStandardStream(1) : System.Console.OpenStandardOutput();

    public static Stream Error() => OperatingSystem.IsLinux() ? new RawStandardStream(2) : System.Console.OpenStandardError();

    /// <summary>Creates an auto-flushing UTF-8 writer for the stream.</summary>
    public static StreamWriter CreateWriter(Stream stream) => new(stream) { AutoFlush = true, NewLine = "\n" };

    /// <summary>Writes text to stdout and returns the exit code. Reports a failure other than a broken pipe on stderr.</summary>
    public static async Task<int> PrintAsync(string text)
    {
        await using var stdout = Output();
        try
        {
            await stdout.WriteAsync(Encoding.UTF8.GetBytes(text));
            return 0;
        }
        catch (IOException failure) when (failure.HResult == BrokenPipe)
        {
            return BrokenPipeExitCode; // For example "| head", which has read enough.
        }
        catch (IOException failure)
        {
            await using var stderr = CreateWriter(Error());
            await stderr.WriteAsync($"The output can't be written: {failure.Message}\n");
            return 1;
        }
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            var written = Write(_descriptor, buffer, buffer.Length);
            if (written >= 0)
            {
                buffer = buffer[(int)written..];
                continue;
            }

            var error = Marshal.GetLastPInvokeError();
            switch (error)
            {
                case Interrupted:
                    break;
                case WouldBlock: // Another process shares the descriptor and made it non-blocking.
                    var request = new PollDescriptor { Descriptor = _descriptor, Events = Writable };
                    Poll(ref request, count: 1, timeoutMs: -1);
                    break;
                default:
                    throw new IOException(Marshal.GetPInvokeErrorMessage(error), error);
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint Write(int descriptor, ReadOnlySpan<byte> buffer, nint count);

    [LibraryImport("libc", EntryPoint = "poll", SetLastError = true)]
    private static partial int Poll(ref PollDescriptor awaited, nuint count, int timeoutMs);

    [StructLayout(LayoutKind.Sequential)]
    private struct PollDescriptor
    {
        public int Descriptor;
        public short Events;
        public short ReturnedEvents;
    }
}
