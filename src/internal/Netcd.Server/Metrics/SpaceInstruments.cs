using System.Diagnostics.Metrics;
using Netcd.Platform;

namespace Netcd.Server.Metrics;

/// <summary>
/// Metrics for used and available space. etcd's names describe the v3 store. If v3 is not served, they report the same as netcd's own
/// metrics, which describe the data directory.
/// </summary>
internal static class SpaceInstruments
{
    /// <param name="meter">The meter that owns the instruments.</param>
    /// <param name="dataPath">The data directory.</param>
    /// <param name="member">The member that owns the directory.</param>
    public static void Add(Meter meter, string dataPath, Member member)
    {
        AddGauge("netcd_data_size_in_bytes", "What the data directory holds.", () => SpaceOf(dataPath)?.Used);
        AddGauge("netcd_data_free_in_bytes", "Free space on the device of the data directory.", () => SpaceOf(dataPath)?.Free);

        const string Allocated = "Total size of the underlying database physically allocated in bytes.";
        Func<long?> readSize = member.V3.IsServed ? () => member.V3.ReadFileSize().Bytes : () => SpaceOf(dataPath)?.Used;
        AddGauge("etcd_debugging_mvcc_db_total_size_in_bytes", Allocated, readSize);
        AddGauge("etcd_mvcc_db_total_size_in_bytes", Allocated, readSize);
        AddGauge(
            "etcd_mvcc_db_total_size_in_use_in_bytes",
            "Total size of the underlying database logically in use in bytes.",
            member.V3.IsServed ? () => member.V3.ReadFileSize().UsedBytes : readSize);
        AddGauge(
            "etcd_server_quota_backend_bytes",
            "Current backend storage quota size in bytes.",
            member.V3.IsServed ? () => member.V3.Quota.Bytes : () => SpaceOf(dataPath) is { } space ? space.Used + space.Free : null);
        AddGauge(
            "netcd_mvcc_index_memory_in_bytes",
            "Memory that the index of the v3 keys needs, with its reserve.",
            () => member.V3.IsServed ? member.V3.Store.ReadSize().MemoryBytes : null);
        AddGauge(
            "netcd_mvcc_index_memory_limit_in_bytes",
            "Memory of the index at which NOSPACE is raised.",
            () => member.V3.IsServed ? member.V3.Quota.MemoryBytesMax : null);
        AddGauge(
            "netcd_page_cache_limit_in_bytes",
            "Memory in which the system can cache this member's files.",
            () => member.V3.IsServed ? SystemFiles.Current.MeasurePageCache() : null);

        void AddGauge(string name, string help, Func<long?> read) => meter.CreateObservableGauge(
            name, () => read() is { } bytes ? [new(bytes)] : Array.Empty<Measurement<long>>(), unit: "By", help);
    }

    /// <summary>Returns the total size of a directory's files and the free space on its device, or null if they cannot be read.</summary>
    private static (long Used, long Free)? SpaceOf(string directory)
    {
        try
        {
            var used = new DirectoryInfo(directory).EnumerateFiles("*", SearchOption.AllDirectories).Sum(LengthOf);
            return (used, SystemFiles.Current.FreeBytes(directory));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static long LengthOf(FileInfo file)
    {
        try
        {
            return file.Length;
        }
        catch (FileNotFoundException)
        {
            return 0; // The file was just purged.
        }
    }
}
