namespace Netcd.Platform.Unix;

/// <summary>Writes to a descriptor with write(2). Does not close it.</summary>
internal sealed class DescriptorStream(int descriptor) : WriteOnlyStream
{
    public static void WriteAll(int descriptor, ReadOnlySpan<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            var written = UnixCalls.Write(descriptor, buffer, buffer.Length);
            if (written >= 0)
            {
                buffer = buffer[(int)written..];
            }
            else
            {
                UnixCalls.WaitToRepeat(descriptor, UnixCalls.Writable);
            }
        }
    }

    public override void Write(ReadOnlySpan<byte> buffer) => WriteAll(descriptor, buffer);
}
