using Microsoft.Extensions.Logging;
using Netcd.Disk.Files;
using Netcd.Raft;

namespace Netcd.Disk.Segments;

/// <summary>Repairs the newest segment so that it can be appended to.</summary>
internal sealed class TailRepair(IFileSystem fileSystem, ILogger logger)
{
    private const int ChunkBytes = 1024 * 1024;

    /// <summary>
    /// Restores lost headers, backs up and truncates a torn write, and in the 2.3 dialect truncates trailing zeros. Then makes the
    /// recovered records durable, because they may be only in the page cache.
    /// </summary>
    public void Run(LockedSegment tail, WalContents contents, Dialect dialect)
    {
        if (contents.LostHeaders.Count > 0)
        {
            RestoreHeaders(tail, contents);
        }

        if (contents.TornTail is { } problem)
        {
            var copy = tail.File.Path + SegmentSet.BrokenSuffix;
            Copy(tail.File, copy);
            tail.File.SetLength(contents.TailOffset);
            DiskLog.RepairedTail(logger, tail.File.Path, contents.TailOffset, problem, copy);
        }
        else if (dialect == Dialect.Etcd23 && tail.File.Length > contents.TailOffset)
        {
            tail.File.SetLength(contents.TailOffset); // etcd 2.3 treats a length field of zero as corruption.
        }

        Rewrite(tail.File, contents.LastSaveOffset, contents.TailOffset);
        tail.File.Sync();
    }

    /// <summary>
    /// Rewrites a range of the file. After a failed fsync, the kernel marks the unwritten pages clean and the next fsync skips them
    /// (Rebello et al., "Can Applications Recover from fsync Failures?", 2020). Only a new write makes them dirty again.
    /// </summary>
    private static void Rewrite(IFile file, long start, long end)
    {
        var buffer = new byte[(int)Math.Min(ChunkBytes, end - start)];
        for (var offset = start; offset < end;)
        {
            var count = file.Read(offset, buffer.AsSpan(0, (int)Math.Min(buffer.Length, end - offset)));
            Invariant.Holds(count > 0); // These records were just read.
            file.Write(offset, buffer.AsSpan(0, count));
            offset += count;
        }
    }

    private void RestoreHeaders(LockedSegment tail, WalContents contents)
    {
        Span<byte> field = stackalloc byte[FrameHeader.Bytes];
        foreach (var (offset, header) in contents.LostHeaders)
        {
            header.WriteTo(field);
            tail.File.Write(offset, field);
            DiskLog.RestoredHeader(logger, tail.File.Path, offset, header.RecordBytes);
        }
    }

    private void Copy(IFile source, string path)
    {
        using var copy = fileSystem.Open(path, FileOpenMode.CreatePrivate);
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
