using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.V3.Scale;

/// <summary>Brings the <c>db</c> of a running server into the page cache, or drops it from there.</summary>
internal static class PageCache
{
    private const int DontNeed = 4; // POSIX_FADV_DONTNEED
    private const int PageOut = 21; // MADV_PAGEOUT
    private const long PidFdOpen = 434;
    private const long ProcessMAdvise = 440;
    private const long AdvisedBytesMax = 1 << 30;

    /// <summary>Opens a file. .NET's own call would ask for a lock, which etcd holds.</summary>
    public static SafeFileHandle Open(string path, FileAccess access = FileAccess.Read) =>
        new((nint)Check(OpenFile(Encoding.UTF8.GetBytes(path + '\0'), flags: (int)access - 1)), ownsHandle: true);

    public static void Fill(BenchServer server)
    {
        using var file = Open(server.BackendPath);
        var buffer = new byte[1 << 20];
        for (var offset = 0L; RandomAccess.Read(file, buffer, offset) > 0; offset += buffer.Length)
        {
        }
    }

    /// <remarks>posix_fadvise skips the pages that a process has mapped, as etcd does. Unmapping them needs root and Linux 5.10.</remarks>
    public static void Drop(BenchServer server)
    {
        using var process = new SafeFileHandle((nint)Check(SystemCall(PidFdOpen, server.ProcessId, null, 0, 0, 0)), ownsHandle: true);
        foreach (var line in File.ReadAllLines($"/proc/{server.ProcessId}/maps"))
        {
            if (line.EndsWith(server.BackendPath, StringComparison.Ordinal) && line.Split('-', ' ') is [var first, var last, ..])
            {
                var end = Convert.ToInt64(last, fromBase: 16);
                for (var start = Convert.ToInt64(first, fromBase: 16); start < end; start += AdvisedBytesMax)
                {
                    long[] range = [start, Math.Min(AdvisedBytesMax, end - start)];
                    Check(SystemCall(ProcessMAdvise, process.DangerousGetHandle(), range, 1, PageOut, 0));
                }
            }
        }

        using var file = Open(server.BackendPath);
        if (Advise(file, offset: 0, length: 0, DontNeed) is not 0 and var error)
        {
            throw new Win32Exception(error);
        }
    }

    private static long Check(long result) => result >= 0 ? result : throw new Win32Exception(Marshal.GetLastPInvokeError());

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int OpenFile(byte[] path, int flags);

    [DllImport("libc", EntryPoint = "posix_fadvise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int Advise(SafeFileHandle file, long offset, long length, int advice);

    [DllImport("libc", EntryPoint = "syscall", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern long SystemCall(long number, long process, long[]? ranges, long count, long advice, long flags);
}
