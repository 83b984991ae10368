using Netcd.Disk;
using Netcd.Disk.Checking;
using Netcd.Disk.Files;
using Netcd.Server.Options;

namespace Netcd.Server.Repair;

/// <summary>Tells the operator of a member that no peer can repair what is damaged, and which commands bring it back.</summary>
public static class DamageAdvice
{
    /// <summary>For a learner whose voters all run etcd.</summary>
    public const string ReplaceLearner = "Remove this learner, as \"netcdctl trial end\" does, move its data directory away, "
        + "and add it again, as \"netcdctl trial begin\" does";

    private const int PlacesMax = 5;
    private const string Recover = "\"netcdctl recover\" compares all copies, and gives the steps.";

    /// <summary>Returns the message of a start that has met damage. For a member without peers, it adds keys and remedies.</summary>
    public static string Describe(Exception failure, Damage damage, MemberOptions options, IFileSystem files)
    {
        try
        {
            return $"{failure.Message} {(RepairPeers.Exist(files, options) ? Recover : AtStart(damage, options, files))}";
        }
        catch (IOException)
        {
            return failure.Message;
        }
    }

    /// <summary>Names the keys in the damaged file of a member that cannot start, and the remedies. Reads the whole <c>db</c>.</summary>
    public static string AtStart(Damage damage, MemberOptions options, IFileSystem files)
    {
        var places = damage.Part == DamagedPart.Backend && files.FileExists(damage.File) ? BackendCheck.Run(files, damage.File) : [];
        var keys = places.Take(PlacesMax).Select(place => place.Offset == damage.Offset ? place.DescribeKeys() : $" {place.Describe()}");
        var more = places.Count > PlacesMax ? $" \"netcdctl verify\" lists all {places.Count} places." : "";
        var timelines = new BackupTimelineMarkers(files, new DataDirectoryOptions { Path = options.DataDirectory });
        return $"{string.Concat(keys)}{more} {Remedies(options, timelines)}".TrimStart();
    }

    /// <summary>Returns the command that saves what is intact in a directory.</summary>
    public static string SalvageCommand(string dataDirectory, string? walDirectory) =>
        $"netcdctl repair --salvage --data-dir {Quote(dataDirectory)}{(walDirectory is null ? "" : $" --wal-dir {Quote(walDirectory)}")}";

    internal static string Remedies(MemberOptions options, BackupTimelineMarkers timelines)
    {
        var directory = Path.GetFullPath(options.DataDirectory);
        var salvage = SalvageCommand(directory, options.WalDirectory is { } wal ? Path.GetFullPath(wal) : null);
        if (options.Archive is not { } archive)
        {
            return $"{Recover} This member has no peers and no --backup-url. To save what is sound, stop it and run: {salvage}";
        }

        var urls = options.AdvertisePeerUrls
            ?? [.. options.InitialCluster.Where(member => member.Name == options.Name).SelectMany(static member => member.PeerUrls)];
        var output = Path.Combine(directory, "restored");
        var source = archive.Url.Contains("://", StringComparison.Ordinal) ? archive.Url : Path.GetFullPath(archive.Url);
        var restore = $"netcdctl restore --backup-url {Quote(source)}"
            + TimelineFlag(timelines)
            + (archive.KeyFile is "" ? "" : $" --backup-key-file {Quote(Path.GetFullPath(archive.KeyFile))}")
            + (urls.IsEmpty ? "" : $" --initial-cluster {Quote(string.Join(',', urls.Select(url => $"{options.Name}={url}")))}")
            + $" --output-dir {Quote(output)}";
        return $"{Recover} This member has no peers. To restore its backup, stop it and run: {restore} ; then start it with --data-dir "
            + $"{Quote(Path.Combine(output, urls.IsEmpty ? "default" : options.Name))}"
            + $"{(options.WalDirectory is null ? "" : " and without --wal-dir")}. To save what is sound instead, run: {salvage}";
    }

    /// <summary>After an earlier restore, the backup has several histories.</summary>
    private static string TimelineFlag(BackupTimelineMarkers timelines)
    {
        try
        {
            return timelines.ListOwn() is [var own] ? $" --history {Quote(own)}" : "";
        }
        catch (IOException)
        {
            return ""; // The restore then lists them.
        }
    }

    /// <summary>Quotes an argument for a shell, if it needs that.</summary>
    public static string Quote(string argument) =>
        argument.All(static next => char.IsAsciiLetterOrDigit(next) || "/:.,=_-@+".Contains(next) || next == Path.DirectorySeparatorChar)
            ? argument
            : OperatingSystem.IsWindows() ? $"\"{argument}\"" : $"'{argument.Replace("'", "'\\''", StringComparison.Ordinal)}'";
}
