using Netcd.Configuration;
using Netcd.Raft;
using Netcd.TestKit.Processes;

namespace Netcd.Tests.Configuration;

public sealed class MemberOptionsFactoryTests
{
    [Fact]
    public void Flags_are_mapped_to_member_options()
    {
        var options = MemberOptionsFactory.Create(Settings(
            "--name n1 --data-dir d --wal-dir w --advertise-client-urls http://c:1 --initial-advertise-peer-urls " +
            "http://b:2,http://a:1 --initial-cluster-token t --snapshot-count 5 --heartbeat-interval 10 " +
            "--election-timeout 50 --max-snapshots 1 --max-wals 2 --dialect 2.3 --allow-v3-keys " +
            "--initial-cluster-state existing --force-new-cluster --force-despite-quorum --strict-reconfig-check=false --pre-vote=false " +
            "--initial-election-tick-advance=false"));

        Assert.Equal("n1", options.Name);
        Assert.Equal("d", options.DataDirectory);
        Assert.Equal("w", options.WalDirectory);
        Assert.Equal("http://c:1", Assert.Single(options.AdvertiseClientUrls));
        var initialMember = Assert.Single(options.InitialCluster);
        Assert.Equal("n1", initialMember.Name);
        Assert.Equal("http://a:1 http://b:2", string.Join(' ', initialMember.PeerUrls));
        Assert.Equal("http://a:1 http://b:2", string.Join(' ', options.AdvertisePeerUrls ?? []));
        Assert.Equal("t", options.InitialClusterToken);
        Assert.True(options.JoinsExisting);
        Assert.True(options.ForceNewCluster);
        Assert.True(options.ForceDespiteQuorum);
        Assert.False(options.StrictReconfigCheck);
        Assert.False(options.PreVote);
        Assert.False(options.MayExceedWalsMax);
        Assert.False(options.AdvancesElectionTicks);
        Assert.Equal(5UL, options.SnapshotCount);
        Assert.Equal(TimeSpan.FromMilliseconds(10), options.HeartbeatInterval);
        Assert.Equal(TimeSpan.FromMilliseconds(50), options.ElectionTimeout);
        Assert.Equal(1, options.SnapshotsMax);
        Assert.Equal(2, options.WalsMax);
        Assert.Equal(Dialect.Etcd23, options.Dialect);
        Assert.True(options.AllowV3Keys);
    }

    [Theory]
    [InlineData("s-1", true)]
    [InlineData("s-0,s-1", true)]
    [InlineData("s-0,s-11", false)]
    public void Only_the_named_pods_avoid_the_leadership(string pods, bool avoids)
    {
        var settings = Settings($"--statefulset --name s-1 --initial-advertise-peer-urls http://s-1.d:2380 --avoid-leadership-pods {pods}");

        Assert.Equal(avoids, MemberOptionsFactory.Create(settings).AvoidsLeadership);
    }

    [Theory]
    [InlineData("{0}/data/wal/", "{0}/data/wal")]
    [InlineData("{0}/data/../data/a/wal", "{0}/data/a/wal")]
    [InlineData("{0}/link/wal", "{0}/data/wal")]
    [InlineData("{0}/link/member/wal", null)]
    [InlineData("{0}/database/wal", "{0}/database/wal")]
    [InlineData("{0}/data/../wal", "{0}/data/../wal")]
    public void A_WAL_directory_inside_the_data_directory_is_recognized_by_any_path(string walDir, string? expected)
    {
        using var directory = new TemporaryDirectory();
        Directory.CreateDirectory(directory.Child("data"));
        Directory.CreateSymbolicLink(directory.Child("link"), directory.Child("data"));

        var options = MemberOptionsFactory.Create(
            Settings($"--data-dir {directory.Path}/data --wal-dir {walDir.Replace("{0}", directory.Path)}"));

        Assert.Equal(expected?.Replace("{0}", directory.Path), options.WalDirectory);
    }

    [Fact]
    public void The_defaults_are_at_least_as_safe_as_those_of_etcd()
    {
        var options = MemberOptionsFactory.Create(Settings(""));

        Assert.True(options.StrictReconfigCheck);
        Assert.True(options.AdvancesElectionTicks);
        Assert.True(options.PreVote); // Safer than 3.4, where it is off by default. It is on in 3.5.
        Assert.False(options.JoinsExisting || options.ForceNewCluster || options.ForceDespiteQuorum);
    }

    [Fact]
    public void All_listed_members_are_initial_members()
    {
        var members = MemberOptionsFactory.Create(Settings(
            "--name b --initial-cluster b=http://b:1,a=http://a:2,b=http://b:0 --initial-advertise-peer-urls http://b:9"))
            .InitialCluster;

        Assert.Equal(
            ["a http://a:2", "b http://b:0 http://b:1"],
            members.Select(member => $"{member.Name} {string.Join(' ', member.PeerUrls)}"));
    }

    [Fact]
    public void A_restart_ignores_the_initial_cluster_flag() =>
        Assert.Equal("n1", Assert.Single(MemberOptionsFactory.Create(Settings("--name n1 --initial-cluster ?")).InitialCluster).Name);

    [Fact]
    public void Two_snapshots_are_kept_by_default()
    {
        Assert.Equal(2, MemberOptionsFactory.Create(Settings("")).SnapshotsMax);
        Assert.Equal(5, MemberOptionsFactory.Create(Settings("--max-snapshots 5")).SnapshotsMax);
    }

    [Fact]
    public void Without_the_flag_the_data_directory_determines_the_dialect() =>
        Assert.Null(MemberOptionsFactory.Create(Settings("")).Dialect);

    [Theory]
    [InlineData("member/wal/0000000000000000-0000000000000000.wal", "", true)]
    [InlineData("wal/0000000000000000-0000000000000000.wal", "--wal-dir {0}/wal", true)]
    [InlineData("member/wal/0.tmp", "", false)]
    [InlineData("member/snap/db", "", false)]
    public void A_member_exists_once_it_has_a_WAL(string file, string arguments, bool expected)
    {
        var directory = Directory.CreateTempSubdirectory("netcd-");
        try
        {
            var path = Path.Combine(directory.FullName, file);
            Directory.CreateDirectory(Path.GetDirectoryName(path) ?? path);
            File.WriteAllText(path, "");

            var settings = Settings($"--data-dir {directory.FullName} " + arguments.Replace("{0}", directory.FullName));
            Assert.Equal(expected, MemberOptionsFactory.MemberExists(settings));
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    private static NetcdSettings Settings(string arguments) =>
        Assert.IsType<CommandLine.RunServer>(CommandLine.Read(
            arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries), new Dictionary<string, string>(),
            memberExists: _ => true)).Settings;
}
