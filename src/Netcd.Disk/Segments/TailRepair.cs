using Microsoft.Extensions.Logging;
using Netcd.Disk.Files;
using Netcd.Raft;

namespace Netcd.Disk.Segments;

/// <summary>Makes the newest segment fit to go on with.</summary>
internal sealed class TailRepair(IFileSystem fileSystem, ILogger logger)
{
    private const int ChunkBytes = 1024 * 1024;

    /// <summary>
    /// Puts lost headers back, cuts off a torn write after it was copied, and in the 2.3 dialect also zeros. Then makes
    /// durable what was read, which may be in the system's cache only.
    /// </summary>
    public void Run(HeldSegment tail, WalContents contents, Dialect dialect)
    {
        if (contents.LostHeaders.Count > 0)
        {
            Restore(tail, contents);
        }

        if (contents.TornTail is { } problem)
        {
            var copy = tail.File.Path + SegmentSet.BrokenSuffix;
            Copy(tail.File, copy);
            tail.File.SetLength(contents.TailOffset);
            Log.RepairedTail(logger, tail.File.Path, contents.TailOffset, problem, copy);
        }
        else if (dialect == Dialect.Etcd23 && tail.File.Length > contents.TailOffset)
        {
            tail.File.SetLength(contents.TailOffset); // etcd 2.3 takes a length field of zero for damage.
        }

        WriteAgain(tail.File, contents.LastSaveOffset, contents.TailOffset);
        tail.File.Sync();
    }

    /// <summary>
    /// After a failed sync the system takes what it could not write for written, and the next sync does nothing about it
    /// (Rebello et al., "Can Applications Recover from fsync Failures?", 2020). Only a new write does.
    /// </summary>
    private static void WriteAgain(IFile file, long start, long end)
    {
        var buffer = new byte[(int)Math.Min(ChunkBytes, end - start)];
        for (var offset = start; offset < end;)
        {
            var count = file.Read(offset, buffer.AsSpan(0, (int)Math.Min(buffer.Length, end - offset)));
            Raft.Invariant.Holds(count > 0); // These records were read just before.
            file.Write(offset, buffer.AsSpan(0, count));
            offset += count;
        }
    }

    private void Restore(HeldSegment tail, WalContents contents)
    {
        Span<byte> field = stackalloc byte[FrameHeader.Bytes];
        foreach (var (offset, header) in contents.LostHeaders)
        {
            header.WriteTo(field);
            tail.File.Write(offset, field);
            Log.RestoredHeader(logger, tail.File.Path, offset, header.RecordBytes);
        }
    }

    private void Copy(IFile source, string path)
    {
        using var copy = fileSystem.Open(path, FileUse.CreatePrivate);
        var end = TailExaminer.FindLastNonZero(source, start: 0);
        var buffer = new byte[(int)Math.Min(ChunkBytes, end)];
        for (long offset = 0; offset < end;)
        {
            var count = source.Read(offset, buffer.AsSpan(0, (int)Math.Min(ChunkBytes, end - offset)));
            copy.Write(offset, buffer.AsSpan(0, count));
            offset += count;
        }

        copy.SetLength(source.Length);
        copy.Sync();
    }
}
