using System.Runtime.InteropServices;
using System.Text;
using Netcd.Ctl.CommandLine;

namespace Netcd.Ctl.Output;

/// <summary>Standard output or standard error. Exits the process on a broken pipe, as Unix tools do: <c>ls / | head -1</c>.</summary>
/// <remarks>The streams of <see cref="Console"/> hide a broken pipe, so a watch would keep running without a reader.</remarks>
internal sealed class StdioStream(int descriptor) : Stream
{
    private const int StderrDescriptor = 2;
    private const int Eintr = 4;
    private const int Ebadf = 9;
    private const int Eagain = 11;
    private const int Epipe = 32;
    private const int BrokenPipeExitCode = 128 + 13;

    private const short PollOut = 4;
    private const int NoTimeout = -1;

    /// <summary>Opens /dev/null on each standard descriptor that the parent has closed (<c>&gt;&amp;-</c>), and keeps it open.</summary>
    /// <remarks>Otherwise the next socket would get that descriptor, and receive everything that is printed.</remarks>
    public static void ReserveClosedDescriptors()
    {
        try
        {
            while (true)
            {
                var devNull = File.OpenHandle("/dev/null", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
                if (devNull.DangerousGetHandle() > StderrDescriptor)
                {
                    devNull.Dispose();
                    return;
                }

                devNull.SetHandleAsInvalid(); // Leak the descriptor, so that it stays open.
            }
        }
        catch (Exception missing) when (missing is IOException or UnauthorizedAccessException)
        {
            // For example, in a chroot without /dev.
        }
    }

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override void Write(byte[] buffer, int offset, int count)
    {
        while (count > 0)
        {
            var written = (int)WriteTo(descriptor, in buffer[offset], count);
            if (written >= 0)
            {
                offset += written;
                count -= written;
                continue;
            }

            switch (Marshal.GetLastPInvokeError())
            {
                case Eintr:
                    break;
                case Eagain: // The creator of the pipe may have made it non-blocking.
                    var pollFd = new PollFd(descriptor, PollOut, ReturnedEvents: 0);
                    _ = WaitFor(ref pollFd, count: 1, NoTimeout);
                    break;
                case Epipe:
                    Environment.Exit(BrokenPipeExitCode);
                    break;
                case var _ when descriptor == StderrDescriptor:
                case Ebadf:
                    return; // Discard the output.
                default:
                    var problem = Encoding.UTF8.GetBytes($"The output can't be written: {Marshal.GetLastPInvokeErrorMessage()}\n");
                    _ = WriteTo(StderrDescriptor, in problem[0], problem.Length);
                    Environment.Exit(ExitCode.BadArguments);
                    break;
            }
        }
    }

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    [DllImport("libc", EntryPoint = "write", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern nint WriteTo(int descriptor, in byte data, nint count);

    [DllImport("libc", EntryPoint = "poll")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int WaitFor(ref PollFd descriptors, nint count, int milliseconds);

    /// <summary>struct pollfd.</summary>
    private record struct PollFd(int Descriptor, short Events, short ReturnedEvents);
}
