using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Disk.Segments;
using Netcd.Disk.Snapshots;

namespace Netcd.Disk.Checking;

/// <summary>An incremental scrub of the files that a member needs for a start. It bypasses the page cache.</summary>
/// <remarks>It runs beside the member's writes. A file that the member has replaced or released meanwhile is not damaged.</remarks>
internal sealed class DirectoryScrub(
    IFileSystem fileSystem, DataDirectory directory, SegmentSet segments, Purger purger, Action<Damage> report)
{
    private const int StepBytes = 256 * 1024;

    /// <summary>Yields the size of each step.</summary>
    /// <exception cref="IOException">A file cannot be read for another reason than damage.</exception>
    public IEnumerable<long> Run() => ScrubSnapshot().Concat(ScrubWal()).Concat(ScrubBackend());

    private IEnumerable<long> ScrubSnapshot()
    {
        var path = purger.KeptSnapshot;
        return path is null ? [] : UntilDamage(DamagedPart.Snapshot, ReadSnapshot(path), isNeeded: _ => purger.KeptSnapshot == path);
    }

    private IEnumerable<long> ReadSnapshot(string path)
    {
        using var file = fileSystem.Open(path, FileOpenMode.Uncached);
        foreach (var bytes in SnapshotFile.VerifyInSteps(file))
        {
            yield return bytes;
        }
    }

    private IEnumerable<long> ScrubWal() =>
        UntilDamage(DamagedPart.Wal, ReadWal(), isNeeded: damage => segments.ListPaths().Contains(damage.File));

    /// <summary>The member knows where its log ends, so zeros before that are never taken for a torn write.</summary>
    private IEnumerable<long> ReadWal()
    {
        var (newest, end) = directory.Wal.FindEnd();
        var paths = segments.ListPaths();
        (string Path, long Offset, uint? Crc)? previous = null;
        foreach (var path in paths.Take(paths.IndexOf(newest) + 1))
        {
            if (!fileSystem.FileExists(path) && !segments.ListPaths().Contains(path))
            {
                previous = null; // It was purged during the pass.
                continue;
            }

            using var file = fileSystem.Open(path, FileOpenMode.Uncached);
            var reader = new SegmentReader(file, crc: null);
            var counted = 0L;
            for (var position = 0; (path != newest || reader.Offset < end) && reader.Next(); position++)
            {
                if (RecordValidator.FindProblem(reader.Type, reader.Data, position) is { } problem)
                {
                    throw new WalCorruptException(path, reader.FrameOffset, problem); // The checksum does not cover the type.
                }

                if (reader.FrameOffset == 0 && previous is { } before && before.Crc != reader.Crc)
                {
                    throw new WalCorruptException(before.Path, before.Offset, "the next segment does not continue it");
                }

                if (reader.Offset - counted >= StepBytes)
                {
                    yield return reader.Offset - counted;
                    counted = reader.Offset;
                }
            }

            var isCut = path == newest ? reader.Offset < end : TailExaminer.FindLastNonZero(file, reader.Offset) > reader.Offset;
            if (isCut || reader.Offset == 0)
            {
                throw new WalCorruptException(path, reader.Offset, reader.Problem ?? "records that were written here are missing");
            }

            previous = (path, reader.Offset, reader.Crc);
            yield return reader.Offset - counted;
        }
    }

    private IEnumerable<long> ScrubBackend() => directory.Dialect == Raft.Dialect.Etcd23
        ? []
        : UntilDamage(DamagedPart.Backend, ReadBackend(), isNeeded: static _ => true);

    private IEnumerable<long> ReadBackend()
    {
        if (!directory.KeepsV3Data)
        {
            using var file = fileSystem.Open(directory.BackendPath, FileOpenMode.Uncached);
            _ = BackendSummary.Read(new BoltReader(file)); // A start reads no more of it.
            yield break;
        }

        var lastMain = directory.Backend.LastMain; // Later revisions wait for the next pass, or writes could outrun this one.
        foreach (var bucket in directory.WithBackendAtRest(store => ReadCommit(store, CheckRoot)))
        {
            for (byte[]? after = []; after is not null;)
            {
                var (next, bytes) = CheckSlice(bucket, after);
                var isPastEnd = bucket == BackendSchema.KeyBucket && RevisionId.Read(next, out _)?.Main > lastMain;
                after = isPastEnd ? null : next;
                yield return bytes;
            }
        }
    }

    /// <summary>Checks that a start would find the last commit.</summary>
    /// <returns>Its buckets.</returns>
    private static IReadOnlyList<string> CheckRoot(BoltReader commit)
    {
        var stored = new BoltReader(commit.File);
        if (stored.Transaction < commit.Transaction)
        {
            throw BackendChecksums.Stale(commit.File, commit.Meta.Offset, commit.Meta.Offset + BoltMeta.Bytes);
        }

        BackendChecksums.VerifyRoot(commit);
        return commit.Buckets;
    }

    /// <summary>Reads beside the commits. Since they reuse pages, what looks damaged is read again while none runs.</summary>
    private (byte[]? Next, long Bytes) CheckSlice(string bucket, byte[] after)
    {
        var found = new List<Damage>();
        try
        {
            var slice = Check(directory.Backend);
            if (found.Count == 0)
            {
                return slice;
            }
        }
        catch (IOException)
        {
            // Reported below, if it lasts.
        }

        found.Clear();
        var confirmed = directory.WithBackendAtRest(Check);
        found.ForEach(report);
        return confirmed;

        (byte[]? Next, long Bytes) Check(BackendStore store) =>
            ReadCommit(store, commit => BackendCheck.CheckSlice(commit, bucket, after, StepBytes, found));
    }

    private T ReadCommit<T>(BackendStore store, Func<BoltReader, T> read)
    {
        using var file = fileSystem.Open(directory.BackendPath, FileOpenMode.Uncached);
        return read(new BoltReader(file, store.Meta));
    }

    /// <summary>Runs the steps for one kind of file, until they end or cannot go on.</summary>
    private IEnumerable<long> UntilDamage(DamagedPart part, IEnumerable<long> steps, Func<Damage, bool> isNeeded)
    {
        using var step = steps.GetEnumerator();
        while (TryStep())
        {
            yield return step.Current;
        }

        bool TryStep()
        {
            try
            {
                return step.MoveNext();
            }
            catch (IOException failure) when (DamageOf(part, failure) is { } damage)
            {
                if (isNeeded(damage))
                {
                    report(damage);
                }

                return false;
            }
        }
    }

    private static Damage? DamageOf(DamagedPart part, IOException failure) =>
        failure is DiskFailedException { Error: DiskError.NotFound } missing
            ? new Damage(part, missing.File, Offset: null, "it is missing")
            : Damage.Of(failure);
}
