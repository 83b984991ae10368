using System.ComponentModel;
using System.Diagnostics;
using System.IO.Pipes;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Netcd.LoadTest.Volumes;

/// <summary>Serves one file over FUSE as a cloud volume does: each request takes a fixed time, and queues for two rates.</summary>
/// <remarks>It is a process of its own, so that no collection of the load test pauses a disk. fuse(4) has the messages.</remarks>
internal sealed partial class VolumeServer(
    SafeFileHandle device, SafeFileHandle image, AnonymousPipeServerStream queue, VolumeLimits limits)
{
    /// <summary>The first argument of the child process.</summary>
    public const string ChildCommand = "serve-volume";

    private const int GetAttributes = 3, Open = 14, Read = 15, Write = 16, Init = 26, Forget = 2, Interrupt = 36, BatchForget = 42;
    private const int RequestHeaderBytes = 40, WriteHeaderBytes = 40, ResponseHeaderBytes = 16, DataBytesMax = 256 * 1024;
    private const int NoDevice = 19, NotImplemented = 38;

    /// <summary>The seconds of each rate that an idle volume has saved up.</summary>
    private const double Burst = 0.1;

    private double _bytesFreeAt;
    private double _operationsFreeAt;
    private volatile bool _isLimited = true;

    private static double Now => (double)Stopwatch.GetTimestamp() / Stopwatch.Frequency;

    /// <summary>The main method of the child. Each line of its input says whether the limits hold. It ends with the mount.</summary>
    public static int RunChild(string imagePath, string mountPoint, string limits)
    {
        using var device = File.OpenHandle("/dev/fuse", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        using var image = File.OpenHandle(imagePath, FileMode.Open, FileAccess.ReadWrite);
        var options = $"fd={device.DangerousGetHandle()},rootmode=100000,user_id=0,group_id=0,max_read={DataBytesMax}";
        if (Mount("volume", mountPoint, "fuse", flags: 0, options) != 0)
        {
            throw new Win32Exception(Marshal.GetLastPInvokeError());
        }

        using var queue = new AnonymousPipeServerStream(); // The runtime's queues spin, which takes the members' CPU.
        var server = new VolumeServer(device, image, queue, VolumeLimits.Parse(limits));
        new Thread(server.ReadCommands) { IsBackground = true }.Start();
        Console.WriteLine("mounted");
        server.Serve();
        return 0;
    }

    private static void Put<T>(Span<byte> bytes, int offset, T value)
        where T : struct => MemoryMarshal.Write(bytes[offset..], in value);

    private void ReadCommands()
    {
        while (Console.ReadLine() is { } line)
        {
            _isLimited = bool.Parse(line);
        }
    }

    private void Serve()
    {
        new Thread(RespondWhenDue) { IsBackground = true }.Start();
        var request = new byte[DataBytesMax + 4096];
        while (true)
        {
            if (ReadFile(device, request, request.Length) < 0)
            {
                if (Marshal.GetLastPInvokeError() == NoDevice)
                {
                    return;
                }

                continue;
            }

            var (operation, id) = (BitConverter.ToInt32(request, 4), BitConverter.ToInt64(request, 8));
            if (operation is Read or Write)
            {
                var offset = BitConverter.ToInt64(request, RequestHeaderBytes + 8);
                var bytes = BitConverter.ToInt32(request, RequestHeaderBytes + 16);
                RandomAccess.Write(image, request.AsSpan(RequestHeaderBytes + WriteHeaderBytes, operation == Write ? bytes : 0), offset);
                var transfer = new Transfer(id, operation == Write, offset, bytes, DueTime(bytes));
                _ = WriteFile(queue.SafePipeHandle, MemoryMarshal.AsBytes([transfer]), Unsafe.SizeOf<Transfer>());
            }
            else if (operation is not (Forget or Interrupt or BatchForget))
            {
                RespondAtOnce(operation, id);
            }
        }
    }

    private double DueTime(int bytes)
    {
        if (!_isLimited)
        {
            return 0;
        }

        var now = Now;
        _bytesFreeAt = Math.Max(_bytesFreeAt, now - Burst) + (bytes / 1e6 / limits.MegabytesPerSecond);
        _operationsFreeAt = Math.Max(_operationsFreeAt, now - Burst) + (1.0 / limits.OperationsPerSecond);
        return Math.Max(now, Math.Max(_bytesFreeAt, _operationsFreeAt)) + (limits.Microseconds / 1e6);
    }

    private void RespondWhenDue()
    {
        var response = new byte[ResponseHeaderBytes + DataBytesMax];
        while (ReadFile(queue.ClientSafePipeHandle, response, Unsafe.SizeOf<Transfer>()) > 0)
        {
            var transfer = MemoryMarshal.Read<Transfer>(response);
            Put(response, ResponseHeaderBytes, (long)transfer.Bytes);
            var bytes = transfer.IsWrite
                ? sizeof(long)
                : RandomAccess.Read(image, response.AsSpan(ResponseHeaderBytes, transfer.Bytes), transfer.Offset);
            if (transfer.DueTime - Now is > 0 and var seconds)
            {
                _ = Sleep((uint)(seconds * 1e6));
            }

            Respond(response, transfer.Id, bytes, error: 0);
        }
    }

    private void RespondAtOnce(int operation, long id)
    {
        const int AsyncRead = 1, BigWrites = 1 << 5, AsyncDirectIo = 1 << 15, MaxPages = 1 << 22, RegularFile = 0x8180;
        var response = new byte[256];
        var body = response.AsSpan(ResponseHeaderBytes);
        if (operation == Init)
        {
            const int Flags = AsyncRead | BigWrites | AsyncDirectIo | MaxPages, QueueDepths = 256 | (256 << 16);
            MemoryMarshal.AsBytes<int>([7, 31, DataBytesMax, Flags, QueueDepths, DataBytesMax, 1, DataBytesMax / 4096]).CopyTo(body);
        }
        else if (operation == GetAttributes)
        {
            Put(body, offset: 0, 1_000_000L); // Valid for so many seconds.
            Put(body, offset: 16, 1L); // The inode.
            Put(body, offset: 24, RandomAccess.GetLength(image));
            Put(body, offset: 76, RegularFile);
        }

        var bytes = operation switch { Init => 64, GetAttributes => 104, Open => 16, _ => 0 };
        Respond(response, id, bytes, error: bytes == 0 ? NotImplemented : 0);
    }

    private void Respond(byte[] response, long id, int bodyBytes, int error)
    {
        Put(response, offset: 0, ResponseHeaderBytes + bodyBytes);
        Put(response, offset: 4, -error);
        Put(response, offset: 8, id);
        _ = WriteFile(device, response, ResponseHeaderBytes + bodyBytes); // It fails if the request was interrupted.
    }

    [LibraryImport("libc", EntryPoint = "mount", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int Mount(string source, string target, string type, nuint flags, string options);

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial nint ReadFile(SafeHandle file, Span<byte> buffer, nint bytes);

    [LibraryImport("libc", EntryPoint = "write")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial nint WriteFile(SafeHandle file, ReadOnlySpan<byte> buffer, nint bytes);

    [LibraryImport("libc", EntryPoint = "usleep")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int Sleep(uint microseconds);

    private readonly record struct Transfer(long Id, bool IsWrite, long Offset, int Bytes, double DueTime);
}
