using System.Globalization;
using System.Runtime.Versioning;
using System.Text;
using Netcd.Platform.Unix;

namespace Netcd.Platform.Linux;

/// <summary>This process on Linux. /proc may be missing, as in a chroot.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class LinuxProcess() : UnixProcess(openFilesResource: 7, "/proc/self/fd")
{
    private const int ArgStartField = 48; // The 1-based position of arg_start in /proc/self/stat; see proc(5).
    private const int StartTimeField = 22;
    private const int VirtualBytesField = 23;

    public override string SystemName => "linux";

    public override IReadOnlyList<ProcessEntry> ListProcesses()
    {
        List<ProcessEntry> processes = [];
        foreach (var folder in Directory.Exists("/proc") ? Directory.GetDirectories("/proc") : [])
        {
            if (int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var id)
                && TryRead($"{folder}/stat") is [_, ..] status
                && FieldsOf(Encoding.UTF8.GetString(status)) is [not ("Z" or "X"), var parent, var group, ..] fields)
            {
                processes.Add(new ProcessEntry(
                    id, int.Parse(parent, CultureInfo.InvariantCulture), int.Parse(group, CultureInfo.InvariantCulture),
                    fields[StartTimeField - 3]));
            }
        }

        return processes;
    }

    public override IReadOnlyList<string> ReadEnvironment(int processId) =>
        Encoding.UTF8.GetString(TryRead($"/proc/{processId}/environ") ?? []).Split('\0', StringSplitOptions.RemoveEmptyEntries);

    public override byte[]? ReadCommandLine() => TryRead("/proc/self/cmdline");

    /// <remarks>The only way is to write to the memory that the kernel reads the command line from.</remarks>
    public override void MaskCommandLine(IReadOnlyList<Range> ranges)
    {
        try
        {
            var begin = long.Parse(FieldsOf(File.ReadAllText("/proc/self/stat"))[ArgStartField - 3], CultureInfo.InvariantCulture);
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

    /// <remarks>The framework would also read a file for each thread.</remarks>
    public override long MeasureVirtualBytes() => TryRead("/proc/self/stat") is [_, ..] status
        ? long.Parse(FieldsOf(Encoding.UTF8.GetString(status))[VirtualBytesField - 3], CultureInfo.InvariantCulture)
        : 0;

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

    /// <summary>Returns the fields of a <c>stat</c> file from the third on. The second, the program's name, may contain spaces.</summary>
    private static string[] FieldsOf(string status) => status[(status.LastIndexOf(')') + 2)..].Split(' ');

    private static byte[]? TryRead(string file)
    {
        try
        {
            return File.ReadAllBytes(file);
        }
        catch (Exception missing) when (missing is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
