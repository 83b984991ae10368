using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Server.Backup;
using Netcd.Server.Options;

namespace Netcd.StatefulSets;

/// <summary>Implements <c>--restore-snapshot</c>: the first member starts with the keys of a snapshot file, under new IDs.</summary>
internal static class SnapshotFounding
{
    /// <summary>Creates the data directory from the file. Does nothing if <paramref name="file"/> is empty.</summary>
    /// <returns>Null, or why the cluster must not be founded yet.</returns>
    public static Placement.Wait? Prepare(MemberOptions options, string file, ILogger logger)
    {
        if (file.Length == 0)
        {
            return null;
        }

        try
        {
            Restore(options, file);
        }
        catch (DiskFailedException failure) when (failure.File == file && failure.Error == DiskError.NotFound)
        {
            return new Placement.Wait($"--restore-snapshot: {file} does not exist. Put it there, or correct the path and delete this pod");
        }
        catch (DiskFailedException failure) when (failure.File == file && failure.Error == DiskError.Denied)
        {
            return new Placement.Wait($"--restore-snapshot: {file}: permission denied. Let the pod's user read the file and its folder");
        }
        catch (Exception failure) when (DataCopy.IsDataError(failure))
        {
            var problem = failure is DataDirectoryException bad ? $"{bad.Path} {bad.Problem}. {bad.Advice}" : failure.Message;
            return new Placement.Wait($"--restore-snapshot: {problem.TrimEnd('.')}");
        }

        HostLog.PodRestoredSnapshot(logger, file);
        return null;
    }

    private static void Restore(MemberOptions options, string file)
    {
        using var snapshot = SavedSnapshot.Open(file, DataCopy.Files);
        snapshot.RequireValidHash();
        var v3 = new V3Data(snapshot.BucketsToRestore(), Entries: []) { StorageVersion = snapshot.StorageVersion };
        var initialMember = new RestoredMember(options.Name, options.AdvertisePeerUrls ?? []);
        var target = new DataDirectoryOptions { Path = options.DataDirectory, WalPath = options.WalDirectory };
        new DataCopy(SavedSnapshot.LogFor(members: 1), [initialMember], Dialect.Etcd34, v3, v2Bump: 0)
            .WriteTo([(target, new WalMetadata(initialMember.Id, new ClusterId(DataCopy.NewId())))], onEntriesWritten: static _ => { });
    }
}
