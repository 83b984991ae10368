using System.ComponentModel;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Netcd.LoadTest.Measures;

/// <summary>The baseline cost of a durable write: a sequential write to a zero-filled file, then fdatasync.</summary>
internal sealed class FsyncBaseline : IDisposable
{
    private const int FileBytes = 16 << 20;

    private readonly string _path;
    private readonly SafeFileHandle _file;
    private readonly byte[] _record;
    private long _offset;

    /// <param name="folder">Selects the file system and disk to measure.</param>
    /// <param name="recordBytes">The size of each write.</param>
    public FsyncBaseline(string folder, int recordBytes)
    {
        _path = Path.Combine(folder, "bare-sync");
        _file = File.OpenHandle(_path, FileMode.Create, FileAccess.Write);
        _record = new byte[recordBytes];
        Array.Fill(_record, (byte)'x');
        RandomAccess.Write(_file, new byte[FileBytes], fileOffset: 0);
        RandomAccess.FlushToDisk(_file); // So that later syncs need not record the file size or block allocations.
    }

    /// <summary>Writes and syncs repeatedly for the given duration.</summary>
    public Latencies Run(TimeSpan duration) => Time(Write, duration);

    /// <summary>Adds a socket round trip: a single-threaded server only reads the bytes, syncs them and responds.</summary>
    public Latencies RunAsServer(TimeSpan duration)
    {
        using var listener = new TcpListener(IPAddress.Loopback, FreePorts.Take());
        listener.Start();
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        client.Connect(listener.LocalEndpoint);
        using var accepted = listener.AcceptSocket();
        var server = new Thread(() =>
        {
            while (accepted.Receive(_record) > 0)
            {
                Write();
                accepted.Send(_record);
            }
        });
        server.Start();
        var message = _record.ToArray();
        var latencies = Time(
            () =>
            {
                client.Send(message);
                client.Receive(message);
            },
            duration);
        client.Shutdown(SocketShutdown.Send);
        server.Join();
        return latencies;
    }

    public void Dispose()
    {
        _file.Dispose();
        File.Delete(_path);
    }

    private static Latencies Time(Action action, TimeSpan duration)
    {
        var latencies = new Latencies();
        for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < duration;)
        {
            var begun = Stopwatch.GetTimestamp();
            action();
            latencies.Add(Stopwatch.GetTimestamp() - begun);
        }

        return latencies;
    }

    private void Write()
    {
        RandomAccess.Write(_file, _record, _offset);
        if (DataSync(_file) != 0)
        {
            throw new Win32Exception(Marshal.GetLastPInvokeError(), $"{_path} cannot be synced");
        }

        _offset = _offset + (2 * _record.Length) > FileBytes ? 0 : _offset + _record.Length;
    }

    [DllImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int DataSync(SafeFileHandle file);
}
