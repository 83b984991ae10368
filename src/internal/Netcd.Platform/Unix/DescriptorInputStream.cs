namespace Netcd.Platform.Unix;

/// <summary>Reads from a descriptor with read(2). Does not close it.</summary>
internal sealed class DescriptorInputStream(int descriptor) : ReadOnlyStream
{
    public override int Read(Span<byte> buffer)
    {
        nint read;
        while ((read = UnixCalls.Read(descriptor, buffer, buffer.Length)) < 0)
        {
            UnixCalls.WaitToRepeat(descriptor, UnixCalls.Readable);
        }

        return (int)read;
    }
}
