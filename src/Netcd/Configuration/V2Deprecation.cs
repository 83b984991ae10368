using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Flags;
using Netcd.Store.V2;
using Netcd.Store.V2.Persistence;

namespace Netcd.Configuration;

/// <summary>etcd's stages for retiring the v2 API. Each stage after "not-yet" turns the API off. None deletes data, as in etcd.</summary>
internal static class V2Deprecation
{
    private const string NotYet = "not-yet";
    private const string SkipCheck = "write-only-skip-check";

    public static readonly Flag<string> Stage = new(
        "v2-deprecation", NotYet, FlagReaders.OneOf(NotYet, "write-only", SkipCheck, "write-only-drop-data", "gone"),
        "write-only turns the v2 API off and refuses to start with v2 data; write-only-skip-check starts anyway.");

    public static bool DisablesApi(string stage) => stage != NotYet;

    public static IEnumerable<string> Problems(FlagValues flags) =>
        from flag in (Flag<bool>[])[EtcdFlags.EnableV2, DiscoveryFlags.Service]
        where DisablesApi(flags.Get(Stage)) && flags.IsSet(flag) && flags.Get(flag)
        select $"{flags.NameOf(flag)} and {flags.NameOf(Stage)}={flags.Get(Stage)} are mutually exclusive (remove one of them)";

    /// <summary>Returns an error if the stage forbids the v2 keys, users or roles in the newest snapshot. Changes nothing.</summary>
    /// <remarks>etcd also checks only the snapshot, and not the log after it.</remarks>
    /// <exception cref="IOException">The directory cannot be read.</exception>
    public static string? FindForbiddenData(NetcdSettings settings, IFileSystem files)
    {
        if (settings.V2Stage is NotYet or SkipCheck)
        {
            return null;
        }

        var directory = new DirectoryReader(files, new DataDirectoryOptions { Path = settings.DataDir, WalPath = settings.WalDir });
        var flag = settings.NameOf(Stage);
        return LoadNewestSnapshot(directory) is { } store && HasUserData(store)
            ? $"detected disallowed custom content in v2store for stage {flag}={settings.V2Stage} (to keep the v2 data but not serve it, "
                + $"give {SkipCheck}; to read or delete it, give {NotYet})"
            : null;
    }

    private static V2Store? LoadNewestSnapshot(DirectoryReader directory)
    {
        foreach (var file in directory.SnapshotFiles.Reverse())
        {
            try
            {
                return V2Store.Load(directory.ReadSnapshot(file).OpenData());
            }
            catch (Exception failure) when (failure is SnapshotCorruptException or V2StoreFormatException)
            {
                // Recovery reports this file.
            }
        }

        return null;
    }

    private static bool HasUserData(V2Store store) =>
        store.Peek(KeySpaces.Client)?.ChildCount > 0
        || store.Peek(KeySpaces.Auth)?.Children.Any(static directory => directory.ChildCount > 0) == true;
}
