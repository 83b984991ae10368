using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Chaos.Faults;

/// <summary>Damages a netcd's files, and waits for it to repair them.</summary>
internal static class BitFlips
{
    /// <summary>Flips a bit in a used byte of the newest file that fits the pattern. A young member may lack a snapshot.</summary>
    public static void Flip(ProcessMember member, string pattern, Random random)
    {
        const int ReadWrite = 0x80002; // O_RDWR | O_CLOEXEC. .NET's own open would wait for the member's lock.
        var path = Directory.GetFiles(member.Options.DataDir, pattern, SearchOption.AllDirectories).Order(StringComparer.Ordinal);
        var descriptor = Open(Encoding.UTF8.GetBytes($"{path.LastOrDefault()}\0"), ReadWrite);
        Assert.True(descriptor >= 0 || pattern == "*.snap", $"{member.Name} has no {pattern}.");
        if (descriptor >= 0)
        {
            using var file = new SafeFileHandle(descriptor, ownsHandle: true);
            var bytes = new byte[RandomAccess.GetLength(file)];
            RandomAccess.Read(file, bytes, fileOffset: 0);
            var from = random.Next(bytes.AsSpan().LastIndexOfAnyExcept((byte)0));
            var offset = from + bytes.AsSpan(from).IndexOfAnyExcept((byte)0);
            RandomAccess.Write(file, [(byte)(bytes[offset] ^ (1 << random.Next(8)))], offset);
            RandomAccess.FlushToDisk(file);
        }
    }

    /// <summary>Waits until a scrub that began after this call has ended, and nothing is left to repair.</summary>
    public static Task WaitUntilRepairedAsync(ProcessMember member, TimeSpan timeout)
    {
        HashSet<double> scrubEnds = []; // The second may be that of a scrub which had begun before.
        return Poll.UntilAsync(
            $"{member.Name} has scrubbed and repaired its files",
            async () =>
            {
                await Task.Delay(250); // Each response costs a handshake and all metrics.
                var metrics = await member.TryReadAsync("/health") is null ? [] : await member.ReadMetricsAsync();
                if (metrics.TryGetValue("netcd_disk_scrub_end_timestamp_seconds", out var end))
                {
                    scrubEnds.Add(end);
                }

                return scrubEnds.Count > 2 && metrics.Count > 0 && metrics["netcd_disk_damaged"] + metrics["netcd_repair_in_progress"] == 0
                    ? metrics
                    : null;
            },
            member.LogTail,
            timeout);
    }

    [DllImport("libc", EntryPoint = "open")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int Open(byte[] path, int flags);
}
