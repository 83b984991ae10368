using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Startup.Pods;
using Netcd.TestKit.Files;
using Netcd.TestKit.Processes;

namespace Netcd.Simulation.Disasters;

/// <summary>Restores at one backup URL, of the cluster itself and of test copies. None may replace newer data with older.</summary>
public sealed class RestoreChoiceTests : IDisposable
{
    private const string Own = "own";
    private const string Elsewhere = "test";

    private readonly PointInTime _beforeMistake;
    private MemoryBucket _bucket = new();
    private int _hour;

    public RestoreChoiceTests()
    {
        var original = Run(Own, new(), "old");
        _beforeMistake = new PointInTime { Time = original.Hosts[0].Clock.UtcNow - TimeSpan.FromSeconds(3) };
        original.Write("mistake");
        original.AwaitBackup();
    }

    public void Dispose() => _bucket.Dispose();

    [Theory]
    [InlineData(Own, true)]
    [InlineData(Elsewhere, false)]
    public void A_restore_to_a_chosen_point_dismisses_the_original_only_at_its_addresses(string place, bool isDismissed)
    {
        Assert.Equal(["old", "work"], DisasterCluster.KeysOf(Restore(place, _beforeMistake, "work").Leader));

        using var store = DisasterCluster.Open(_bucket);
        Assert.Equal(isDismissed ? [ListTimelines()[0]] : [], new LeftTimelines(store).ListDismissed());
    }

    [Fact]
    public void A_leftover_time_restores_again_only_after_the_later_writes_were_given_up()
    {
        Restore(Own, _beforeMistake, "work");

        var later = ListTimelines()[1];
        Assert.Contains($"archive dismiss --history {later}", TryRestore(Own, _beforeMistake, new()), StringComparison.Ordinal);

        var bucket = _bucket.Copy();
        Assert.Equal(["old", "work", "more"], DisasterCluster.KeysOf(Restore(Own, new PointInTime(), "more").Leader));
        _bucket = bucket;
        Dismiss(later);
        Assert.Equal(["old", "again"], DisasterCluster.KeysOf(Restore(Own, _beforeMistake, "again").Leader));
    }

    [Fact]
    public void Neither_a_drill_elsewhere_nor_a_restore_that_never_ran_uses_up_a_time()
    {
        Restore(Elsewhere, _beforeMistake, "drill");
        Assert.Null(TryRestore(Own, _beforeMistake, new()));

        Assert.Equal(["old", "work"], DisasterCluster.KeysOf(Restore(Own, _beforeMistake, "work").Leader));
    }

    [Theory]
    [InlineData(true, "mistake")]
    [InlineData(false, "moved")]
    public void A_later_timeline_from_elsewhere_takes_the_place_of_a_pods_own_only_by_a_dismissal(bool isCopy, string last)
    {
        Restore(Elsewhere, _beforeMistake, "moved");
        Assert.Null(TryRestore(Elsewhere, new PointInTime(), new()));

        Assert.Contains("may be of a copy", TryRestore(Own, new PointInTime(), new()), StringComparison.Ordinal);

        Dismiss(ListTimelines()[isCopy ? 1 : 0]);
        Assert.Equal(["old", last, "work"], DisasterCluster.KeysOf(Restore(Own, new PointInTime(), "work").Leader));
    }

    private DisasterCluster Restore(string place, PointInTime pointInTime, string key)
    {
        var disk = new MemoryFileSystem();
        Assert.Null(TryRestore(place, pointInTime, disk));
        return Run(place, disk, key);
    }

    /// <summary>Returns why the pod waits, or else puts its data directory on a disk.</summary>
    private string? TryRestore(string place, PointInTime pointInTime, MemoryFileSystem disk)
    {
        using var volume = new TemporaryDirectory();
        var pod = Boot(place, disk);
        var options = pod.Hosts[0].Options with { DataDirectory = volume.Child("data") };
        var wait = PodRestore.FromBackup(options, pointInTime, includesDeleted: false, NullLogger.Instance);
        _bucket = pod.Bucket!;
        foreach (var file in Directory.GetFiles(volume.Path, "*", SearchOption.AllDirectories))
        {
            var path = file[volume.Path.Length..];
            disk.CreateDirectory(Path.GetDirectoryName(path)!);
            disk.WriteAll(path, File.ReadAllBytes(file));
        }

        return wait?.Reason;
    }

    private DisasterCluster Run(string place, MemoryFileSystem disk, string key)
    {
        var cluster = Boot(place, disk);
        cluster.Hosts[0].Start();
        cluster.Write(key);
        cluster.AwaitBackup();
        cluster.Pass(seconds: 6);
        _bucket = cluster.Bucket!;
        return cluster;
    }

    /// <summary>Each bootstrap of a StatefulSet has a token of its own.</summary>
    private DisasterCluster Boot(string place, MemoryFileSystem disk)
    {
        var cluster = new DisasterCluster(voters: 1, [disk], _bucket, ++_hour, prefix: place);
        cluster.Hosts[0].Options = cluster.Hosts[0].Options with { InitialClusterToken = $"{_hour}" };
        return cluster;
    }

    private string[] ListTimelines()
    {
        using var store = DisasterCluster.Open(_bucket);
        return [.. store.ListBases().Select(static name => name.Chain.TimelineId).Distinct()];
    }

    private void Dismiss(string timeline)
    {
        using var store = DisasterCluster.Open(_bucket);
        new LeftTimelines(store).Dismiss(timeline);
    }
}
