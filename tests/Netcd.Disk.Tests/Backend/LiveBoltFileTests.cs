using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Files;
using Netcd.TestKit.Fixtures;

namespace Netcd.Disk.Tests.Backend;

public sealed class LiveBoltFileTests
{
    private static readonly byte[] Before = DbOf("etcd-3.5.30-v3");
    private static readonly byte[] After = DbOf("etcd-3.6.4-v3-defrag");

    [Theory]
    [InlineData("key")]
    [InlineData("members")] // Stored inline.
    [InlineData("alarm")]
    public void The_measure_of_a_quiet_file_is_exact(string bucket)
    {
        using var file = new ChangingFile(_ => Before);
        var (pairs, bytes) = (0L, 0L);
        new BoltFile(file).Buckets.Single(one => one.Name == bucket)
            .Read((key, value) => (pairs, bytes) = (pairs + 1, bytes + key.Length + value.Length));

        Assert.Equal((pairs, bytes), new LiveBoltFile(file).Measure(bucket));
    }

    [Fact]
    public void A_commit_at_any_moment_yields_the_old_or_the_new_pairs()
    {
        string[] valid = [Members(_ => Before), Members(_ => After)];

        var seen = Enumerable.Range(0, 300).Select(commitAt => Members(reads => reads < commitAt ? Before : After)).Distinct();

        Assert.Equal(valid.Order(StringComparer.Ordinal), seen.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_file_that_never_rests_times_out()
    {
        var metaReads = 0;
        using var file = new ChangingFile(_ => metaReads % 2 == 0 ? Before : After)
        {
            OnRead = offset => metaReads += offset == 0 ? 1 : 0,
        };

        Assert.Throws<TimeoutException>(() => new LiveBoltFile(file).Measure("key"));
    }

    private static string Members(Func<int, byte[]> content)
    {
        using var file = new ChangingFile(content);
        return string.Concat(new LiveBoltFile(file).ReadPairs("members").Select(pair => Convert.ToHexString(pair.Value)));
    }

    private static byte[] DbOf(string name)
    {
        using var fixture = EtcdFixture.Unpack(name);
        return File.ReadAllBytes(Path.Combine(fixture.DataDirectories[0], "member", "snap", "db"));
    }

    /// <summary>A file whose content depends on the number of reads so far.</summary>
    private sealed class ChangingFile(Func<int, byte[]> content) : IFile
    {
        private int _reads;

        public Action<long>? OnRead { get; init; }

        public string Path { get; set; } = "db";

        public long Length => content(_reads).Length;

        public int Read(long offset, Span<byte> buffer)
        {
            OnRead?.Invoke(offset);
            var bytes = content(_reads++);
            var rest = bytes.AsSpan((int)Math.Min(offset, bytes.Length));
            var count = Math.Min(rest.Length, buffer.Length);
            rest[..count].CopyTo(buffer);
            return count;
        }

        public void Write(long offset, ReadOnlySpan<byte> data) => throw new NotSupportedException();

        public void SetLength(long length) => throw new NotSupportedException();

        public void Sync() => throw new NotSupportedException();

        public bool TryLock() => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
