using System.Globalization;

namespace Netcd.LoadTest.Measures;

/// <summary>Reads a process's resource usage from <c>/proc</c>.</summary>
internal static class ProcessUsage
{
    private const int TicksPerSecond = 100; // USER_HZ, which is 100 on all current Linux machines.

    /// <summary>Returns the user and system CPU time of all threads.</summary>
    public static TimeSpan Cpu(int processId) => Times(processId, userField: 11);

    /// <summary>Returns the same of all children of this process that have ended.</summary>
    public static TimeSpan CpuOfEndedChildren() => Times(Environment.ProcessId, userField: 13);

    /// <summary>Returns how often each thread was given a processor, by its folder.</summary>
    public static Dictionary<string, long> Switches(int processId)
    {
        Dictionary<string, long> switches = [];
        foreach (var thread in Directory.GetDirectories($"/proc/{processId}/task"))
        {
            try
            {
                switches[thread] = Number(File.ReadAllText($"{thread}/schedstat").Split(' ')[2]);
            }
            catch (IOException)
            {
                // The thread has ended.
            }
        }

        return switches;
    }

    /// <summary>Returns the resident set size.</summary>
    public static long RssBytes(int processId) =>
        Number(File.ReadAllText($"/proc/{processId}/statm").Split(' ')[1]) * Environment.SystemPageSize;

    /// <summary>Returns the resident memory that is no file's: unlike the page cache, the kernel cannot drop it.</summary>
    public static long OwnBytes(int processId) => Field($"/proc/{processId}/status", "RssAnon:") * 1024;

    /// <summary>Returns the bytes that it has read from the disk, and written to it.</summary>
    public static (long Read, long Written) DiskBytes(int processId) =>
        (Field($"/proc/{processId}/io", "read_bytes:"), Field($"/proc/{processId}/io", "write_bytes:"));

    private static TimeSpan Times(int processId, int userField)
    {
        var text = File.ReadAllText($"/proc/{processId}/stat");
        var fields = text[(text.LastIndexOf(')') + 2)..].Split(' '); // Starts at the third field; see proc(5).
        return TimeSpan.FromSeconds((double)(Number(fields[userField]) + Number(fields[userField + 1])) / TicksPerSecond);
    }

    private static long Field(string path, string name) =>
        Number(File.ReadLines(path).First(line => line.StartsWith(name, StringComparison.Ordinal))[name.Length..].Trim().Split(' ')[0]);

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
