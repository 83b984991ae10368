using System.Buffers;
using System.IO.Pipelines;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Netcd.Http.Connections;
using Netcd.Platform;

namespace Netcd.Http.Http2;

/// <summary>Makes Kestrel's HTTP/2 use the <see cref="RunQueue"/> in place of the thread pool (decision 83).</summary>
/// <remarks>
/// None of this is public API. On another runtime Kestrel keeps the pool, and calls only cost more. Its inline mode alone would run
/// handlers and its write loop within its locks: see also <see cref="WriteLoopContext"/>. docs/dev/dependencies.md says what to check at an
/// upgrade.
/// </remarks>
internal static class InlineKestrel
{
    /// <summary>The release whose locks were read.</summary>
    private const int KnownRelease = 11;

    /// <summary>A flush of less does not wait for the write loop.</summary>
    private const int ResponseBufferBytes = Slices.BytesMin;

    /// <summary>Kestrel's 16 KiB are a third of an idle connection. It borrows a buffer for a header that does not fit.</summary>
    private const int HeaderBufferBytes = 4096;

    private const string Core = "Microsoft.AspNetCore.Server.Kestrel.Core";
    private const string Server = $"{Core}.KestrelServerImpl, {Core}";
    private const string Services = $"{Core}.Internal.ServiceContext, {Core}";
    private const string Protocol = $"{Core}.Internal.Http.HttpProtocol, {Core}";
    private const string Stream = $"{Core}.Internal.Http2.Http2Stream, {Core}";
    private const string AnyOutput = $"{Core}.Internal.Http.IHttpOutputProducer, {Core}";
    private const string Output = $"{Core}.Internal.Http2.Http2OutputProducer, {Core}";
    private const string FrameWriter = $"{Core}.Internal.Http2.Http2FrameWriter, {Core}";

    /// <summary>No accessor returns a field of an internal type.</summary>
    private static readonly FieldInfo? FrameWriterField =
        Type.GetType(Output)?.GetField("_frameWriter", BindingFlags.Instance | BindingFlags.NonPublic);

    private static readonly PipeScheduler Queued = new RunQueueScheduler();

    private static volatile bool _hasSendWindow;

    public static bool Knows(Version runtime) => runtime.Major == KnownRelease;

    /// <summary>Sets whether the server parses, and starts streams, on the thread that has the bytes.</summary>
    public static bool TrySetInline(KestrelServer server, bool isInline) => Try(() =>
    {
        // No accessor returns a field of an internal type. This is the server's only field, and the call checks its type.
        var inner = Unsafe.As<StrongBox<object>>(server).Value;
        SetScheduler(ServicesOf(inner), isInline ? PipeScheduler.Inline : PipeScheduler.ThreadPool);
    });

    /// <summary>Makes a new stream's handler resume outside Kestrel's locks, and lets its small flushes complete at once.</summary>
    public static bool TryAdopt(IFeatureCollection stream, MemoryPool<byte> blocks) => Try(() =>
    {
        ref var request = ref OptionsOf(RequestPipeOf(stream));
        request = new(
            blocks, Queued, request.WriterScheduler, request.PauseWriterThreshold, request.ResumeWriterThreshold,
            request.MinimumSegmentSize, useSynchronizationContext: false);
        ref var response = ref OptionsOf(ResponsePipeOf(OutputOf(stream)));
        response = new(
            blocks, response.ReaderScheduler, Queued, ResponseBufferBytes, ResponseBufferBytes / 2,
            response.MinimumSegmentSize, useSynchronizationContext: false);
        _ = SendWindowOf(OutputOf(stream));
        _hasSendWindow = true;
        ShrinkHeaderBuffer(FrameWriterField?.GetValue(OutputOf(stream)) ?? throw new MissingFieldException());
    });

    /// <summary>Returns what a stream's window lets it send; null if no stream could be adopted.</summary>
    public static long? ReadSendWindow(IFeatureCollection stream) =>
        _hasSendWindow ? Volatile.Read(ref SendWindowOf(OutputOf(stream))) : null;

    private static void ShrinkHeaderBuffer(object writer)
    {
        lock (WriteLockOf(writer))
        {
            if (HeaderBufferOf(writer).Length > HeaderBufferBytes)
            {
                HeaderBufferOf(writer) = new byte[HeaderBufferBytes];
            }
        }
    }

    private static bool Try(Action access)
    {
        try
        {
            access();
            return true;
        }
        catch (Exception changed) when (changed is MissingMemberException or TypeLoadException or InvalidCastException)
        {
            return false;
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_ServiceContext")]
    [return: UnsafeAccessorType(Services)]
    private static extern object ServicesOf([UnsafeAccessorType(Server)] object? server);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_Scheduler")]
    private static extern void SetScheduler([UnsafeAccessorType(Services)] object services, PipeScheduler value);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_RequestBodyPipe")]
    private static extern Pipe RequestPipeOf([UnsafeAccessorType(Stream)] object stream);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Output")]
    [return: UnsafeAccessorType(AnyOutput)]
    private static extern object OutputOf([UnsafeAccessorType(Protocol)] object stream);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_pipe")]
    private static extern ref Pipe ResponsePipeOf([UnsafeAccessorType(Output)] object output);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_streamWindow")]
    private static extern ref long SendWindowOf([UnsafeAccessorType(Output)] object output);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_writeLock")]
    private static extern ref Lock WriteLockOf([UnsafeAccessorType(FrameWriter)] object writer);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_headerEncodingBuffer")]
    private static extern ref byte[] HeaderBufferOf([UnsafeAccessorType(FrameWriter)] object writer);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_options")]
    private static extern ref PipeOptions OptionsOf(Pipe pipe);

    private sealed class RunQueueScheduler : PipeScheduler
    {
        public override void Schedule(Action<object?> action, object? state) => RunQueue.Post(action, state);
    }
}
