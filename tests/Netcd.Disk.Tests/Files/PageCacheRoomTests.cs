using Netcd.Platform.Linux;

namespace Netcd.Disk.Tests.Files;

/// <summary>The page cache has the memory that the machine and all enclosing cgroups leave.</summary>
public sealed class PageCacheRoomTests
{
    private static readonly Dictionary<string, string> Files = new()
    {
        ["/proc/meminfo"] = "MemTotal:   20 kB\nMemAvailable:    10 kB\n",
        ["/sys/fs/cgroup/pod/memory.max"] = "5000\n",
        ["/sys/fs/cgroup/pod/memory.current"] = "4000\n",
        ["/sys/fs/cgroup/pod/memory.stat"] = "anon 1000\ninactive_file 2000\nactive_file 1000\n",
        ["/sys/fs/cgroup/pod/netcd/memory.max"] = "max\n",
        ["/sys/fs/cgroup/large/memory.max"] = "99999\n",
        ["/sys/fs/cgroup/memory/memory.limit_in_bytes"] = "3000\n",
        ["/sys/fs/cgroup/memory/memory.usage_in_bytes"] = "900\n",
        ["/sys/fs/cgroup/memory/memory.stat"] = "active_file 1\ntotal_inactive_file 300\ntotal_active_file 100\n",
    };

    [Theory]
    [InlineData("0::/\n", 10_240)]
    [InlineData("0::/large\n", 10_240)]
    [InlineData("0::/pod/netcd\n", 4000)] // The limit is the parent's.
    [InlineData("4:memory:/docker/abc\n1:cpu:/\n0::/\n", 2500)] // Version 1, mounted at the container's own group.
    public void The_tightest_limit_counts(string cgroups, long expected) => Assert.Equal(
        expected, new PageCacheRoom(path => path == "/proc/self/cgroup" ? cgroups : Files.GetValueOrDefault(path, "")).Measure());

    [Fact]
    public void Without_the_files_it_is_unknown() => Assert.Null(new PageCacheRoom(static _ => "").Measure());
}
