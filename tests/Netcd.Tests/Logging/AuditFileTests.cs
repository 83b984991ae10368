using System.Runtime.Versioning;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Logging;
using Netcd.TestKit.Processes;

namespace Netcd.Tests.Logging;

public sealed class AuditFileTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private string Path => _directory.Child("audit");

    public void Dispose() => _directory.Dispose();

    [Fact]
    [UnsupportedOSPlatform("windows")]
    public void The_file_is_appended_to_and_made_private_to_its_owner()
    {
        File.WriteAllText(Path, "before\n");
        File.SetUnixFileMode(Path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.OtherRead);

        using (var file = Open(Path))
        {
            file.Write("after\n");
        }

        Assert.Equal("before\nafter\n", File.ReadAllText(Path));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Path));
    }

    [Fact]
    public void After_an_external_truncation_writes_start_at_the_beginning()
    {
        using var file = Open(Path);
        file.Write("before\n");
        file.Flush();

        using (var rotation = new FileStream(Path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            rotation.SetLength(0); // As logrotate's copytruncate does.
        }

        file.Write("after\n");
        file.Flush();

        using var reader = new StreamReader(new FileStream(Path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        Assert.Equal("after\n", reader.ReadToEnd());
    }

    [Fact]
    public void Terminal_control_characters_are_escaped()
    {
        using (var file = Open(Path))
        {
            file.Write("{\"path\":\"a\u009b31m\u007f\u202eb\"}\n");
        }

        Assert.Equal("{\"path\":\"a\\u009b31m\\u007f\\u202eb\"}\n", File.ReadAllText(Path));
    }

    [Fact]
    [SupportedOSPlatform("linux")]
    public void The_mode_of_a_device_is_unchanged_whatever_its_path()
    {
        var device = "/proc/self/root/dev/null";
        var mode = File.GetUnixFileMode(device);

        using (var file = Open(device))
        {
            file.Write("gone\n");
        }

        Assert.Equal(mode, File.GetUnixFileMode(device));
    }

    [Fact]
    public void An_open_error_names_the_file_and_its_flag()
    {
        var failure = Assert.Throws<IOException>(() => Open(_directory.Child("absent/audit")));

        Assert.StartsWith("cannot open the audit log of --audit-log: ", failure.Message, StringComparison.Ordinal);
        Assert.Contains("absent/audit", failure.Message, StringComparison.Ordinal);
    }

    private static AuditFile Open(string path) => AuditFile.Open(path, "--audit-log", NullLogger.Instance);
}
