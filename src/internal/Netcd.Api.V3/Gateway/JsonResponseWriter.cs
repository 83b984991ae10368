using System.Buffers;
using System.Buffers.Text;
using System.Text;
using Google.Protobuf.Reflection;
using Netcd.Api.V3.Methods;
using Netcd.Api.V3.Responses;
using Netcd.GoText;
using Netcd.Server.Memory;
using Netcd.Wire;

namespace Netcd.Api.V3.Gateway;

/// <summary>Transcodes one protobuf response to JSON, chunk by chunk, by its descriptor.</summary>
internal sealed class JsonResponseWriter
{
    private const int PieceBytes = 64 * 1024;

    private readonly Stack<OpenMessage> _parents = new();
    private OpenMessage _current;
    private long _position;

    private JsonResponseWriter(MessageDescriptor type, long length) => _current = new OpenMessage(type, length);

    /// <summary>Writes a response.</summary>
    /// <param name="method">Its method.</param>
    /// <param name="response">The response.</param>
    /// <param name="output">The destination.</param>
    /// <param name="begin">Called before the first byte. Until then, a value that cannot be read leaves nothing behind.</param>
    /// <param name="flushAsync">Called between the pieces of a large response.</param>
    public static async ValueTask WriteAsync(
        V3Method method, V3Response response, IBufferWriter<byte> output, Action begin, Func<ValueTask> flushAsync)
    {
        var writer = new JsonResponseWriter(method.Descriptor.OutputType, response.Length);
        var (buffered, bufferedMax) = (0L, (long)PieceBytes);
        var keepsWhole = method.HasResponseStream; // Some clients read a stream's messages one HTTP chunk at a time.
        for (var isFirst = true; isFirst || !response.IsComplete; isFirst = false)
        {
            var buffer = ArrayPool<byte>.Shared.Rent(response.NextChunkBytes);
            var chunk = buffer.AsMemory(0, await response.WriteChunkAsync(buffer));
            if (isFirst)
            {
                begin();
                output.Write(method.HasResponseStream ? "{\"result\":{"u8 : "{"u8);
            }

            while (!chunk.IsEmpty)
            {
                if (buffered >= bufferedMax && keepsWhole)
                {
                    keepsWhole = false;
                    bufferedMax = MemoryBudget.OfThisProcess.StreamMessageBytesMax(GC.GetTotalMemory(forceFullCollection: false));
                }

                if (buffered >= bufferedMax)
                {
                    await flushAsync();
                    (buffered, bufferedMax) = (0, PieceBytes);
                }

                if (writer._position > 0)
                {
                    await Task.Yield(); // Yield to other requests between pieces.
                }

                chunk = chunk[writer.WritePiece(output, chunk.Span, ref buffered)..];
            }

            ArrayPool<byte>.Shared.Return(buffer);
        }

        output.Write(writer._current.Closing);
        output.Write(method.HasResponseStream ? "}"u8 : default);
    }

    /// <summary>Writes fields up to the size of a piece, and returns the number of input bytes consumed.</summary>
    private int WritePiece(IBufferWriter<byte> output, ReadOnlySpan<byte> fields, ref long written)
    {
        var json = new GoJsonWriter(output);
        var at = 0;
        while (at < fields.Length && json.BytesWritten < PieceBytes)
        {
            ProtoReader.TryReadVarint(fields, ref at, out var tag);
            ProtoReader.TryReadVarint(fields, ref at, out var number); // The value, or the length.
            var field = _current.Type.FindFieldByNumber((int)(tag >> 3));
            WriteName(ref json, field);
            if (field.FieldType == FieldType.Message)
            {
                json.Raw("{"u8);
                _parents.Push(_current);
                _current = new OpenMessage(field.MessageType, _position + at + (long)number);
            }
            else if (field.FieldType is FieldType.Bytes or FieldType.String)
            {
                WriteBytes(ref json, field, fields.Slice(at, (int)number));
                at += (int)number;
            }
            else
            {
                WriteNumber(ref json, field, number);
            }

            while (_position + at == _current.End && _parents.TryPop(out var parent))
            {
                json.Raw(_current.Closing);
                _current = parent;
            }
        }

        written += json.BytesWritten;
        json.Flush();
        _position += at;
        return at;
    }

    private void WriteName(ref GoJsonWriter json, FieldDescriptor field)
    {
        var previous = _current.LastField;
        _current.LastField = field;
        if (previous == field)
        {
            json.Raw(","u8); // The next element of a list.
            return;
        }

        json.Raw(previous is null ? default : previous.IsRepeated ? "],"u8 : ","u8);
        Span<byte> name = stackalloc byte[field.Name.Length];
        Encoding.ASCII.GetBytes(field.Name, name);
        json.Text(name);
        json.Raw(field.IsRepeated ? ":["u8 : ":"u8);
    }

    private static void WriteNumber(ref GoJsonWriter json, FieldDescriptor field, ulong number)
    {
        switch (field.FieldType)
        {
            case FieldType.Bool:
                json.Raw(number != 0 ? "true"u8 : "false"u8);
                break;
            case FieldType.Enum when field.EnumType.FindValueByNumber((int)number) is { } value:
                json.Text(Encoding.UTF8.GetBytes(value.Name));
                break;
            case FieldType.Enum or FieldType.UInt32:
                json.Number((long)number);
                break;
            case FieldType.UInt64: // 64-bit numbers are strings, because JavaScript would round them.
                json.Raw("\""u8);
                json.Number(number);
                json.Raw("\""u8);
                break;
            default:
                json.Raw("\""u8);
                json.Number((long)number);
                json.Raw("\""u8);
                break;
        }
    }

    private static void WriteBytes(ref GoJsonWriter json, FieldDescriptor field, ReadOnlySpan<byte> bytes)
    {
        if (field.FieldType == FieldType.String)
        {
            json.Text(bytes);
            return;
        }

        var text = ArrayPool<byte>.Shared.Rent(Base64.GetMaxEncodedToUtf8Length(bytes.Length));
        Base64.EncodeToUtf8(bytes, text, out _, out var length);
        json.Raw("\""u8);
        json.Raw(text.AsSpan(0, length));
        json.Raw("\""u8);
        ArrayPool<byte>.Shared.Return(text);
    }

    /// <summary>A message whose JSON object is still open. It ends at input offset <paramref name="End"/>.</summary>
    private record struct OpenMessage(MessageDescriptor Type, long End)
    {
        public FieldDescriptor? LastField { get; set; }

        public readonly ReadOnlySpan<byte> Closing => LastField is { IsRepeated: true } ? "]}"u8 : "}"u8;
    }
}
