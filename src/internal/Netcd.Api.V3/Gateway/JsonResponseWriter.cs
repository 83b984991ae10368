using System.Buffers;
using Netcd.Api.V3.Methods;
using Netcd.Api.V3.Responses;
using Netcd.GoText;
using Netcd.Http;
using Netcd.Http.Connections;
using Netcd.Platform;

namespace Netcd.Api.V3.Gateway;

/// <summary>Writes one response as JSON, in <see cref="Slices"/>. Between two slices it holds a few bytes.</summary>
internal sealed class JsonResponseWriter(V3Method method, V3Response response) : IDisposable
{
    private readonly JsonTranscoder _transcoder = new(method.Descriptor.OutputType, response.Length);
    private readonly PooledBuffer _input = new();
    private byte[]? _carried; // The end of the last slice, which had no whole field. Null before the first.
    private int _lastBytes;

    public bool IsComplete => _carried is not null && response.IsComplete;

    /// <summary>Returns the length of a response as JSON, by a pass that keeps nothing.</summary>
    public static async ValueTask<long> MeasureAsync(V3Method method, V3Response response)
    {
        using var writer = new JsonResponseWriter(method, response.Clone());
        var discarded = new PooledBuffer();
        var length = 0L;
        while (!writer.IsComplete)
        {
            await writer.WaitForTurnAsync();
            response.CancellationToken.ThrowIfCancellationRequested();
            await writer.WriteSliceAsync(discarded, Slices.BytesMax / 2);
            length += discarded.Written.Length;
            discarded.Clear();
        }

        return length;
    }

    /// <summary>Returns how much protobuf makes the next slice. JSON is usually less than twice as long.</summary>
    public int MeasureSlice(HttpExchange exchange) => response.BytesLeft <= Slices.BytesMin ? Slices.BytesMin : exchange.MeasureSlice() / 2;

    /// <summary>Lets other work pass between two slices.</summary>
    public async ValueTask WaitForTurnAsync()
    {
        if (_carried is not null)
        {
            await RunQueue.BulkTurnAsync(when: true, method.StreamsChanges);
            await response.Requester.WaitForChunkTurnAsync(_lastBytes);
        }
    }

    /// <summary>Transcodes so many bytes of protobuf. If a value cannot be read, it writes nothing.</summary>
    public async ValueTask WriteSliceAsync(IBufferWriter<byte> output, int bytes)
    {
        if (_carried is not null)
        {
            _input.Write(_carried);
        }

        _lastBytes = bytes;
        await response.WriteSliceAsync(_input, bytes);
        var json = new GoJsonWriter(output);
        json.Raw(_carried is not null ? default : method.HasResponseStream ? "{\"result\":{"u8 : "{"u8);
        _carried = _input.Written[_transcoder.Write(ref json, _input.Written)..].ToArray();
        _input.Clear();
        if (response.IsComplete)
        {
            json.Raw(_transcoder.Closing);
            json.Raw(method.HasResponseStream ? "}"u8 : default);
        }

        json.Flush();
    }

    public void Dispose() => response.Release();
}
