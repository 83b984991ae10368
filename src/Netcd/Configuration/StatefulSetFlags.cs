using System.Globalization;
using Netcd.Disk.Objects;
using Netcd.Flags;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Startup.Pods;

namespace Netcd.Configuration;

/// <summary>The flags of a member that runs in a Kubernetes StatefulSet.</summary>
internal static class StatefulSetFlags
{
    public static readonly Flag<bool> Enabled = new(
        "statefulset", "false", FlagReaders.Boolean,
        "Run as a pod of a StatefulSet, and bootstrap, join or leave the cluster automatically; --name is the pod's name.");

    public static readonly Flag<string> RestoreAt = new(
        "restore-at", "", FlagReaders.Text,
        "With --statefulset: if no member has data, restore --backup-url to this time, or to 'latest'.");

    public static readonly Flag<bool> RestoreDeleted = new(
        "restore-include-deleted", "false", FlagReaders.Boolean,
        "With --restore-at: also read what was deleted from a bucket or container that keeps versions.");

    public static readonly Flag<string> RestoreSnapshot = new(
        "restore-snapshot", "", FlagReaders.Text,
        "With --statefulset: if no member has data, restore this file of 'etcdctl snapshot save'.");

    public static readonly Flag<string> Survivor = new(
        "force-new-cluster-pod", "", FlagReaders.Text, "With --statefulset: --force-new-cluster for the pod of this name alone.");

    public static readonly Flag<string> Followers = new(
        "avoid-leadership-pods", "", FlagReaders.Text, "With --statefulset: --avoid-leadership for these pods, separated by commas.");

    private static readonly string[] TimeFormats =
    [
        .. from separator in new[] { "'T'", " " } // netcdctl prints times with a blank.
           from time in new[] { "HH:mm:ss.FFFFFFF", "HH:mm" }
           from zone in new[] { "'Z'", "zzz" }
           select $"yyyy-MM-dd{separator}{time}{zone}",
    ];

    public static IReadOnlyList<Flag> All { get; } = [Enabled, RestoreAt, RestoreDeleted, RestoreSnapshot, Survivor, Followers];

    /// <summary>The flags that a pod must not be given, with any value.</summary>
    public static IEnumerable<Flag> Excluded =>
    [
        EtcdFlags.InitialCluster, EtcdFlags.InitialClusterState, EtcdFlags.Rejoin, .. DiscoveryFlags.All, .. V3DiscoveryFlags.All,
        .. ProxyFlags.All,
    ];

    /// <summary>Returns null if the member is not in a StatefulSet, or if its name and URL do not say which pod it is.</summary>
    public static StatefulSetPod? ReadPod(FlagValues flags) =>
        flags.Get(Enabled) && flags.Get(EtcdFlags.InitialAdvertisePeerUrls).Texts is [var url]
            ? StatefulSetPod.Parse(flags.Get(EtcdFlags.Name), url)
            : null;

    public static bool IsSurvivor(FlagValues flags) => ReadPod(flags)?.Name == flags.Get(Survivor);

    public static bool AvoidsLeadership(FlagValues flags) => ReadPod(flags) is { } pod && ListFollowers(flags).Contains(pod.Name);

    /// <summary>Returns null if no restore is requested, or if the time is invalid.</summary>
    public static PointInTime? ReadPointInTime(FlagValues flags) => flags.Get(RestoreAt).Trim().ToUpperInvariant() switch
    {
        "LATEST" => new PointInTime(),
        var text => DateTimeOffset.TryParseExact(
            text, TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at)
            ? new PointInTime { Time = at }
            : null,
    };

    public static IEnumerable<string> Problems(FlagValues flags)
    {
        var (name, restore) = (flags.NameOf(Enabled), flags.NameOf(RestoreAt));
        if (flags.Get(RestoreAt).Length > 0)
        {
            if (!flags.Get(Enabled) || BackupFlags.UrlOf(flags).Length == 0)
            {
                yield return $"{restore} needs {Enabled} and {BackupFlags.Url} (elsewhere, use netcdctl restore)";
            }
            else if (ReadPointInTime(flags) is null)
            {
                yield return $"{restore} must be latest or a time with its zone, such as 2026-03-01T12:00:00Z";
            }
        }

        if (flags.Get(RestoreDeleted) && (flags.Get(RestoreAt).Length == 0 || !ObjectStores.IsBucket(flags.Get(BackupFlags.Url))))
        {
            yield return $"{flags.NameOf(RestoreDeleted)} needs {RestoreAt}, and an s3:// or azblob:// URL in {BackupFlags.Url}";
        }

        if (flags.Get(RestoreSnapshot).Length > 0 && flags.Get(RestoreAt).Length > 0)
        {
            yield return $"{flags.NameOf(RestoreSnapshot)} and {restore} exclude each other (a cluster starts from one of them)";
        }

        if (!flags.Get(Enabled))
        {
            if (flags.Get(RestoreSnapshot).Length > 0)
            {
                yield return $"{flags.NameOf(RestoreSnapshot)} needs {Enabled} (elsewhere, use netcdctl snapshot restore)";
            }

            if (flags.Get(Survivor).Length > 0)
            {
                yield return $"{flags.NameOf(Survivor)} needs {Enabled} (elsewhere, use {EtcdFlags.ForceNewCluster})";
            }

            if (flags.Get(Followers).Length > 0)
            {
                yield return $"{flags.NameOf(Followers)} needs {Enabled} (elsewhere, use {EtcdFlags.AvoidLeadership})";
            }

            yield break;
        }

        if (ReadPod(flags) is not { } pod)
        {
            yield return $"{name} needs the pod's name in {EtcdFlags.Name}, and its DNS name as the one URL of "
                + $"{EtcdFlags.InitialAdvertisePeerUrls} (such as store-0 and http://store-0.store-headless:2380)";
        }
        else if (flags.Get(EtcdFlags.ForceNewCluster))
        {
            yield return $"{flags.NameOf(EtcdFlags.ForceNewCluster)} would make each pod a cluster of its own (use {Survivor})";
        }
        else if (flags.Get(Survivor) is { Length: > 0 } survivor && StatefulSetPod.OrdinalAfter($"{pod.Set}-", survivor) is null)
        {
            yield return $"{flags.NameOf(Survivor)} names no pod of this StatefulSet (give one such as {pod.Name})";
        }
        else if (ListFollowers(flags).Any(follower => StatefulSetPod.OrdinalAfter($"{pod.Set}-", follower) is null))
        {
            yield return $"{flags.NameOf(Followers)} names no pod of this StatefulSet (give one such as {pod.Name})";
        }

        foreach (var flag in Excluded.Where(flags.IsSet))
        {
            yield return $"{name} and {flags.NameOf(flag)} exclude each other (the pods find each other by their names)";
        }

        if (!V3Flags.IsEnabled(flags))
        {
            yield return $"{name} needs the v3 API, through which pods join";
        }
    }

    private static string[] ListFollowers(FlagValues flags) =>
        flags.Get(Followers).Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}
