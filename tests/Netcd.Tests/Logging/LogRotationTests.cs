using System.IO.Compression;
using System.Text;
using Netcd.Logging;
using Netcd.TestKit.Processes;

namespace Netcd.Tests.Logging;

public sealed class LogRotationTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly List<string> _failures = [];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_file_is_rotated_between_lines_and_loses_none()
    {
        await WriteAsync(new LogRotation { BytesMax = 10 }, "aaaa\nbbbb\ncccc\n", "a line that is too long\n", "d\n");

        Assert.Equal(
            [
                "etcd-2030-01-10T12-00-00.000.log: aaaa\nbbbb\n", "etcd-2030-01-10T12-00-00.001.log: cccc\n",
                "etcd-2030-01-10T12-00-00.002.log: a line that is too long\n", "etcd.log: d\n",
            ],
            Contents());
    }

    [Theory]
    [InlineData("""{"maxbackups": 2}""")]
    [InlineData("""{"maxage": 3}""")]
    public async Task Only_its_own_surplus_backups_are_deleted(string json)
    {
        string[] names = ["etcd-2030-01-01T00-00-00.000.log.gz", "etcd-2030-01-09T00-00-00.000.log", "etcd-other.log"];
        Array.ForEach(names, name => File.WriteAllText(_folder.Child(name), "x"));
        Assert.True(LogRotation.TryParse(json, out var rotation, out _));

        await WriteAsync(rotation with { BytesMax = 2 }, "a\n", "b\n");

        Assert.Equal(
            ["etcd-2030-01-09T00-00-00.000.log: x", "etcd-2030-01-10T12-00-00.000.log: a\n", "etcd-other.log: x", "etcd.log: b\n"],
            Contents());
    }

    [Fact]
    public async Task A_backup_is_compressed_and_named_in_local_time()
    {
        Assert.True(LogRotation.TryParse("""{"maxsize": 1, "compress": true, "localtime": true}""", out var rotation, out _));
        var full = new string('a', (1 << 20) - 1) + "\n";

        await WriteAsync(rotation, full, "b\n");

        using var backup = new StreamReader(
            new GZipStream(File.OpenRead(_folder.Child("etcd-2030-01-10T14-00-00.000.log.gz")), CompressionMode.Decompress));
        Assert.Equal(full, await backup.ReadToEndAsync());
        Assert.Equal(2, Directory.GetFiles(_folder.Path).Length);
    }

    [Fact]
    public async Task A_failed_rotation_is_reported_once_and_logging_continues()
    {
        Directory.CreateDirectory(_folder.Child("etcd-2030-01-10T12-00-00.000.log"));

        await WriteAsync(new LogRotation { BytesMax = 2 }, "a\n", "b\n", "c\n");

        Assert.Equal(["etcd.log: a\nb\nc\n"], Contents());
        Assert.Single(_failures);
    }

    private IEnumerable<string> Contents() => Directory.GetFiles(_folder.Path).Order(StringComparer.Ordinal)
        .Select(file => $"{Path.GetFileName(file)}: {File.ReadAllText(file)}");

    private async Task WriteAsync(LogRotation rotation, params string[] batches)
    {
        var path = _folder.Child("etcd.log");
        await using var log = new RotatingLogFile(
            new LogFile(path, "log", isPrivate: false), path, rotation, new NoonClock(), _failures.Add);
        Array.ForEach(batches, batch => log.Write(Encoding.UTF8.GetBytes(batch)));
        await log.Purging;
    }

    private sealed class NoonClock : TimeProvider
    {
        public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.CreateCustomTimeZone("east", TimeSpan.FromHours(2), "east", "east");

        public override DateTimeOffset GetUtcNow() => new(2030, 1, 10, 12, 0, 0, TimeSpan.Zero);
    }
}
