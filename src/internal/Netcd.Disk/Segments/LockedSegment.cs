using Netcd.Disk.Files;

namespace Netcd.Disk.Segments;

/// <summary>A WAL segment that this process has open and locked.</summary>
internal sealed record LockedSegment(SegmentName Name, IFile File) : IDisposable
{
    public void Dispose() => File.Dispose();
}
