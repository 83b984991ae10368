using Microsoft.AspNetCore.Http;

namespace Netcd.Http.Http2;

/// <summary>Follows what an HTTP/2 connection can send at once, from the frames that pass. Thread-safe.</summary>
/// <remarks>Kestrel enforces flow control. This only sizes slices, so an error costs memory or sends, and nothing else.</remarks>
internal sealed class ConnectionWindow(BatchingOutput output)
{
    private long _windowBytes = ushort.MaxValue; // RFC 9113 §6.9.2.
    private long _pendingBytes; // Of slices that Kestrel has yet to frame. Later frames make up for those of a reset stream.
    private int _slicedEvents;

    /// <summary>Whether an event is partly sent, so that the next input may have the window update for its rest.</summary>
    public bool IsWithinEvent => Volatile.Read(ref _slicedEvents) > 0;

    public static ConnectionWindow? Of(HttpContext stream) => stream.Features[typeof(ConnectionWindow)] as ConnectionWindow;

    public int MeasureSocket() => output.MeasureFree();

    public void AddSlicedEvents(int count) => Interlocked.Add(ref _slicedEvents, count);

    public long MeasureFree()
    {
        var (windowBytes, pendingBytes) = (Volatile.Read(ref _windowBytes), Volatile.Read(ref _pendingBytes));
        return windowBytes <= pendingBytes ? 0 : Math.Min(windowBytes, output.MeasureFree()) - pendingBytes;
    }

    /// <summary>Returns how much of the slices Kestrel can frame now. It flushes after each of them.</summary>
    public int EstimateNextFlush()
    {
        const int BytesPerFramingByte = 1024;
        var bytes = Math.Min(Volatile.Read(ref _windowBytes), Volatile.Read(ref _pendingBytes));
        return (int)Math.Clamp(bytes + (bytes / BytesPerFramingByte), 0, LargeSlices.BufferBytes);
    }

    public void OnWindowUpdate(int bytes) => Interlocked.Add(ref _windowBytes, bytes);

    public void OnSlice(int bytes) => Interlocked.Add(ref _pendingBytes, bytes);

    /// <summary>One caller at a time.</summary>
    public void OnDataFrame(int bytes)
    {
        Interlocked.Add(ref _windowBytes, -bytes);
        Interlocked.Add(ref _pendingBytes, -Math.Min(bytes, Volatile.Read(ref _pendingBytes)));
    }
}
