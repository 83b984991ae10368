namespace Netcd.Platform.Unix;

/// <summary>Writes to a descriptor with write(2). Does not close it.</summary>
internal sealed class DescriptorStream(int descriptor) : WriteOnlyStream
{
    private const short Writable = 4;

    public static void WriteAll(int descriptor, ReadOnlySpan<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            var written = UnixCalls.Write(descriptor, buffer, buffer.Length);
            if (written >= 0)
            {
                buffer = buffer[(int)written..];
                continue;
            }

            var failure = SystemCallException.OfLastCall();
            switch (failure.Errno)
            {
                case Errno.Interrupted:
                    break;
                case Errno.WouldBlock: // Another process shares the descriptor and made it non-blocking.
                    var request = new UnixCalls.PollDescriptor { Descriptor = descriptor, Events = Writable };
                    _ = UnixCalls.Poll(ref request, count: 1, timeoutMs: -1);
                    break;
                default:
                    throw failure;
            }
        }
    }

    public override void Write(ReadOnlySpan<byte> buffer) => WriteAll(descriptor, buffer);
}
