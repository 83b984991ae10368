using System.Runtime.Versioning;
using Netcd.Ctl.Tests.Differential;
using Netcd.Ctl.Tests.Terminals;
using Netcd.TestKit.Fixtures;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>Tests <c>verify</c>, <c>repair</c> and <c>dump</c> on intact and corrupt data directories of a real etcd.</summary>
public sealed class RecoveryTests : IDisposable
{
    private readonly EtcdFixture _fixture = EtcdFixture.Unpack("etcd-2.3.8-kill9");

    private string DataDirectory => _fixture.DataDirectories[0];

    private string Wal => Directory.GetFiles(Path.Combine(DataDirectory, "member", "wal"), "*.wal").Single();

    private string NewestSnapshot => Directory.GetFiles(Path.Combine(DataDirectory, "member", "snap")).Order(StringComparer.Ordinal).Last();

    public static TheoryData<string> Fixtures => [.. EtcdFixture.Names];

    public void Dispose() => _fixture.Dispose();

    [Theory, MemberData(nameof(Fixtures))]
    public async Task Data_directories_of_a_real_etcd_pass_verification(string name)
    {
        using var fixture = EtcdFixture.Unpack(name);
        foreach (var directory in fixture.DataDirectories)
        {
            var verified = await RunAsync("verify", directory);
            Assert.True(verified.ExitCode == 0, verified.ToString());
            Assert.EndsWith($"{directory} is whole.\n", verified.Output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_torn_write_is_reported_and_repaired_and_the_original_is_kept()
    {
        var original = await File.ReadAllBytesAsync(Wal);
        var records = await RunAsync("dump", DataDirectory);
        var last = long.Parse(
            records.Output.TrimEnd().Split('\n')[^1].Trim().Split(' ')[0], System.Globalization.CultureInfo.InvariantCulture);
        await File.WriteAllBytesAsync(Wal, original[..^3]);

        var verified = await RunAsync("verify", DataDirectory);
        Assert.Equal(5, verified.ExitCode);
        Assert.Contains($"{Wal}, byte {last}: ", verified.Output, StringComparison.Ordinal);
        Assert.Contains($"netcdctl repair --data-dir {DataDirectory}\n", verified.Output, StringComparison.Ordinal);
        Assert.Equal(original.Length - 3, new FileInfo(Wal).Length);

        var repaired = await RunAsync("repair", DataDirectory);
        Assert.Equal(0, repaired.ExitCode);
        Assert.Contains($"Repaired {Wal}: a crash cut off the write at byte {last}", repaired.Output, StringComparison.Ordinal);
        Assert.Equal(original[..(int)last], await File.ReadAllBytesAsync(Wal));
        Assert.Equal(original[..^3], await File.ReadAllBytesAsync($"{Wal}.broken"));

        Assert.Equal(0, (await RunAsync("verify", DataDirectory)).ExitCode);
        Assert.Contains("Nothing was changed", (await RunAsync("repair", DataDirectory)).Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("verify")]
    [InlineData("repair")]
    [InlineData("dump")]
    public async Task JSON_output_has_one_document_per_line(string command)
    {
        var result = await Netcdctl.RunAsync("netcdctl", ["--output", "json", command, "--data-dir", DataDirectory], input: "");

        Assert.Equal(0, result.ExitCode);
        Assert.All(result.Output.TrimEnd('\n').Split('\n'), line =>
        {
            using var document = System.Text.Json.JsonDocument.Parse(line);
            Assert.Equal(System.Text.Json.JsonValueKind.Object, document.RootElement.ValueKind);
        });
    }

    [Fact]
    public async Task Corrupt_acknowledged_records_are_reported_and_never_repaired()
    {
        var bytes = await File.ReadAllBytesAsync(Wal);
        bytes[bytes.Length / 2] ^= 0x10;
        await File.WriteAllBytesAsync(Wal, bytes);

        var verified = await RunAsync("verify", DataDirectory);
        var repaired = await RunAsync("repair", DataDirectory);

        Assert.Equal(5, verified.ExitCode);
        Assert.Contains($"{Wal}, byte ", verified.Output, StringComparison.Ordinal);
        Assert.Contains("netcdctl recover", verified.Output, StringComparison.Ordinal);
        Assert.Equal(5, repaired.ExitCode);
        Assert.Equal(bytes, await File.ReadAllBytesAsync(Wal));
    }

    [Fact]
    public async Task A_corrupt_snapshot_is_reported()
    {
        var file = NewestSnapshot;
        var bytes = await File.ReadAllBytesAsync(file);
        bytes[^20] ^= 1;
        await File.WriteAllBytesAsync(file, bytes);

        var verified = await RunAsync("verify", DataDirectory);

        Assert.Equal(5, verified.ExitCode);
        Assert.Contains($"{file}, byte ", verified.Output, StringComparison.Ordinal);
        Assert.True(File.Exists(file));
    }

    [Theory]
    [InlineData("verify")]
    [InlineData("backup --with-v3 --backup-dir")]
    [InlineData("restore --initial-cluster n1=http://127.0.0.1:2380 --output-dir")]
    public async Task A_corrupt_backend_is_reported_by_its_source_path(string command)
    {
        using var fixture = EtcdFixture.Unpack("etcd-3.4.23-v2");
        var source = fixture.DataDirectories[0];
        var copy = Path.Combine(fixture.Root, "copy");
        var file = Path.Combine(source, "member", "snap", "db");
        await File.WriteAllBytesAsync(file, new byte[new FileInfo(file).Length]);

        var result = await Netcdctl.RunAsync(
            [.. command.Split(' '), .. command == "verify" ? [] : new[] { copy }, "--data-dir", source], "");

        Assert.Equal(command == "verify" ? 5 : 1, result.ExitCode);
        Assert.Contains(file, result.Output + result.Errors, StringComparison.Ordinal);
        Assert.False(Directory.Exists(copy));
    }

    [Theory]
    [InlineData("backup", "--backup-dir")]
    [InlineData("restore", "--output-dir")]
    public async Task An_invalid_destination_is_reported_with_its_flag(string command, string flag)
    {
        var result = await Netcdctl.RunAsync([command, "--data-dir", DataDirectory, flag, Path.Combine(Wal, "copy")], "");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(
            $"{Wal}, is not a directory. Move that file away or choose another {flag}.", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dump_shows_keys_and_requests()
    {
        var dump = await RunAsync("dump", DataDirectory);

        Assert.Equal(0, dump.ExitCode);
        Assert.Contains("  snapshot 2/2224, members ", dump.Output, StringComparison.Ordinal);
        Assert.Contains("  AddMember ", dump.Output, StringComparison.Ordinal);
        Assert.Contains("  PUT \"/1/", dump.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("damaged", dump.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("verify")]
    [InlineData("dump")]
    public async Task A_short_command_prints_the_same_on_a_terminal(string command)
    {
        using var screen = new ProgressScreen(isTerminal: true);
        string[] arguments = [command, "--data-dir", DataDirectory];

        var exitCode = await Program.RunAsync("netcdctl", arguments, screen.Console, new Dictionary<string, string>());

        var piped = await Netcdctl.RunAsync("netcdctl", arguments, input: "");
        Assert.Equal((piped.ExitCode, piped.Output + piped.Errors), (exitCode, screen.Take()));
    }

    [Theory]
    [InlineData("verify")]
    [InlineData("repair")]
    [InlineData("dump")]
    public async Task A_path_that_is_not_a_data_directory_is_reported(string command)
    {
        var outcome = await RunAsync(command, _fixture.Root);

        Assert.Equal(1, outcome.ExitCode);
        Assert.Contains($"{_fixture.Root} is not a member's data directory", outcome.Errors, StringComparison.Ordinal);
    }

    /// <summary>It must not be reported as corruption: those remedies would do harm here.</summary>
    [Theory, UnsupportedOSPlatform("windows")] // Windows has no Unix file modes.
    [InlineData("verify", "member")]
    [InlineData("verify", "member/wal/0000000000000000-0000000000000000.wal")]
    [InlineData("dump", "member")]
    [InlineData("backup --backup-dir copy", "member")]
    [Trait("Tier", "System")]
    public async Task A_permission_error_is_reported_as_such(string command, string unreadable)
    {
        var path = Path.Combine(DataDirectory, unreadable);
        var mode = File.GetUnixFileMode(path);
        File.SetUnixFileMode(path, UnixFileMode.None);

        // Drop the capabilities that let root bypass file permissions.
        var run = await NetcdctlProcess.ShellAsync(
            "setpriv --inh-caps -all --bounding-set -dac_override,-dac_read_search -- "
            + $"'{NetcdctlProcess.Program}' {command} --data-dir {DataDirectory}; echo $?");
        File.SetUnixFileMode(path, mode);

        Assert.Equal("1\n", run.Output);
        Assert.StartsWith($"Error:  this user may not read {path}", run.Errors, StringComparison.Ordinal);
    }

    private static Task<CtlResult> RunAsync(string command, string directory) => Netcdctl.RunAsync([command, "--data-dir", directory], "");
}
