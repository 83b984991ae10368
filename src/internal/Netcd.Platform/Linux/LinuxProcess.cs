using System.Globalization;
using System.Runtime.Versioning;
using Netcd.Platform.Unix;

namespace Netcd.Platform.Linux;

/// <summary>This process on Linux. /proc may be missing, as in a chroot.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class LinuxProcess() : UnixProcess(openFilesResource: 7, "/proc/self/fd")
{
    private const int ArgStartField = 48; // The 1-based position of arg_start in /proc/self/stat; see proc(5).

    public override string SystemName => "linux";

    public override byte[]? ReadCommandLine()
    {
        try
        {
            return File.ReadAllBytes("/proc/self/cmdline");
        }
        catch (Exception missing) when (missing is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <remarks>The only way is to write to the memory that the kernel reads the command line from.</remarks>
    public override void MaskCommandLine(IReadOnlyList<Range> ranges)
    {
        try
        {
            // The program name, in parentheses, may contain spaces.
            var status = File.ReadAllText("/proc/self/stat");
            var begin = long.Parse(status[(status.LastIndexOf(')') + 2)..].Split(' ')[ArgStartField - 3], CultureInfo.InvariantCulture);
            using var memory = File.OpenHandle("/proc/self/mem", FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
            foreach (var range in ranges)
            {
                RandomAccess.Write(
                    memory, Enumerable.Repeat((byte)'x', range.End.Value - range.Start.Value).ToArray(), begin + range.Start.Value);
            }
        }
        catch (Exception denied) when (denied is IOException or UnauthorizedAccessException or FormatException or NotSupportedException)
        {
            // The command still works.
        }
    }

    public override long CountNativeBytes()
    {
        try
        {
            var use = LinuxCalls.ReadMallocUse();
            return (long)use.MappedBytes + use.AllocatedBytes;
        }
        catch (EntryPointNotFoundException)
        {
            return 0; // musl.
        }
    }

    public override string? ReadStandardErrorTarget() => File.ResolveLinkTarget("/proc/self/fd/2", returnFinalTarget: false)?.Name;

    /// <remarks>Loading more than a hundred certificates would take longer than a whole command.</remarks>
    public override void SkipSystemTrustStore()
    {
        // Set OpenSSL's variables natively. .NET keeps a separate copy of the environment, which child processes inherit.
        _ = LinuxCalls.SetVariable("SSL_CERT_DIR", "/dev/null", overwrite: 1);
        _ = LinuxCalls.SetVariable("SSL_CERT_FILE", "/dev/null", overwrite: 1);
    }
}
