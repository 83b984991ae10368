using Netcd.Server.Backup.Archive;
using Netcd.Server.Options;
using Netcd.Simulation.Running;
using Netcd.TestKit.Files;
using Netcd.TestKit.Processes;

namespace Netcd.Simulation.Disasters;

/// <summary>A start that lacks one of the backup's flags does not weaken the backup.</summary>
public sealed class MissingFlagTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private MemoryFileSystem _disk = new();
    private MemoryBucket _bucket = new();

    public MissingFlagTests() => File.WriteAllText(KeyFile, new string('a', 64));

    private string KeyFile => _folder.Child("key");

    public void Dispose()
    {
        _folder.Dispose();
        _bucket.Dispose();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)] // As netcd 0.10.0 has left it.
    public void Only_a_retention_that_is_given_deletes_what_a_longer_one_has_kept(bool isNoted)
    {
        foreach (var day in (int[])[1, 11, 21, 31])
        {
            Run(day, static archive => archive with { Retention = TimeSpan.FromDays(90) });
        }

        _bucket.List(isNoted ? "none/" : "retention/", after: "").ToList().ForEach(_bucket.Delete);
        foreach (var day in (double[])[31.1, 41, 51, 51.1])
        {
            Run(day, static archive => archive);
        }

        Assert.Equal([1, 11, 21, 31, 41, 51], ListDaysOfBases());

        Run(day: 51.2, static archive => archive with { Retention = TimeSpan.FromDays(15) });
        Assert.Equal([31, 41, 51], ListDaysOfBases());

        // The lower one is remembered in turn.
        Run(day: 61, static archive => archive);
        Run(day: 61.1, static archive => archive);
        Assert.Equal([41, 51, 61], ListDaysOfBases());
    }

    [Theory]
    [InlineData(null)]
    [InlineData(1)]
    public void Without_a_longer_retention_a_week_is_kept(int? earlierDays)
    {
        Run(day: 1, archive => archive with { Retention = earlierDays * TimeSpan.FromDays(1) });
        foreach (var day in (double[])[5, 9, 13, 13.1])
        {
            Run(day, static archive => archive);
        }

        Assert.Equal([5, 9, 13], ListDaysOfBases());
    }

    [Fact]
    public void A_new_timeline_inherits_the_retention()
    {
        Run(day: 1, static archive => archive with { Retention = TimeSpan.FromDays(90) });
        _disk = new();

        foreach (var day in (double[])[2, 12, 22, 22.1])
        {
            Run(day, static options => options with { InitialClusterToken = "new" }, isSaved: true);
        }

        Assert.Equal([1, 2, 12, 22], ListDaysOfBases());
    }

    [Theory]
    [InlineData("restarts")]
    [InlineData("is forced")]
    [InlineData("begins anew")]
    public void A_backup_that_has_had_a_key_takes_no_clear_text(string start)
    {
        Run(day: 1, archive => archive with { KeyFile = KeyFile });
        var encrypted = _bucket.List("", after: "");
        _disk = start == "begins anew" ? new() : _disk;
        var token = start == "begins anew" ? "new" : "etcd-cluster";

        Run(day: 2, options => options with { ForceNewCluster = start == "is forced", InitialClusterToken = token }, isSaved: false);
        Assert.Equal(encrypted, _bucket.List("", after: ""));

        // Another URL is another bucket.
        _bucket = new();
        Run(day: 3, static archive => archive);
        using var clear = DisasterCluster.Open(_bucket);
        Assert.NotEmpty(ArchiveSpan.Read(clear, clear.ListBases()));
    }

    [Fact]
    public void A_member_misses_its_backup_until_that_is_ended_on_purpose()
    {
        Assert.False(LacksUrl(day: 1, endsBackup: false));
        Run(day: 2, static archive => archive);
        Assert.True(LacksUrl(day: 3, endsBackup: false));
        Assert.True(LacksUrl(day: 4, endsBackup: false));

        Assert.False(LacksUrl(day: 5, endsBackup: true));
        Assert.False(LacksUrl(day: 6, endsBackup: false));

        Run(day: 7, static archive => archive);
        Assert.True(LacksUrl(day: 8, endsBackup: false));

        bool LacksUrl(double day, bool endsBackup) =>
            Run(day, options => options with { Archive = null, EndsBackup = endsBackup }, isSaved: false).Leader.LacksBackupUrl;
    }

    private void Run(double day, Func<ArchiveOptions, ArchiveOptions> change) =>
        Run(day, options => options with { Archive = change(options.Archive!) }, isSaved: true);

    /// <summary>Runs the sole member for so long that it may delete, and keeps its disk and its bucket for the next run.</summary>
    private DisasterCluster Run(double day, Func<MemberOptions, MemberOptions> change, bool isSaved)
    {
        var cluster = new DisasterCluster(voters: 1, [_disk], _bucket, hour: (int)(day * 24));
        cluster.Hosts[0].Options = change(cluster.Hosts[0].Options);
        cluster.Hosts[0].Start();
        cluster.Write($"day{day}");
        cluster.Pass(seconds: 35);
        Assert.Equal(isSaved, cluster.Leader.ArchiveStatus is { LastWrite: not null, BehindSince: null });
        (_disk, _bucket) = (cluster.CopyDisks()[0], cluster.Bucket!);
        return cluster;
    }

    private int[] ListDaysOfBases()
    {
        using var store = DisasterCluster.Open(_bucket);
        var start = new HostClock(new(), skew: TimeSpan.Zero, driftPpm: 0).UtcNow;
        return [.. store.ListBases().Select(name => (DateTimeOffset.FromUnixTimeMilliseconds(name.TakenMs) - start).Days).Distinct()];
    }
}
