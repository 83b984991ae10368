using System.IO.Pipelines;
using Netcd.Mvcc;
using Netcd.Mvcc.Records;

namespace Netcd.Api.V3.Answers;

/// <summary>Writes answers about keys as gRPC has them, straight from the stored bytes: no key becomes an object.</summary>
internal static class StoredAnswers
{
    private const int KeysField = 2; // Of a range; that of a put has the key that was there before.
    private const int NumbersBytesMax = 64;
    private const int BlockBytes = 256 * 1024; // Less costs more hand-overs between threads.

    public static ValueTask WriteAsync(PipeWriter output, AnswerHeaders headers, KeyResult.Put put) =>
        WriteAsync(output, headers, put.Revision, put.Previous is { } previous ? [previous] : [], hasMore: false, count: 0);

    /// <param name="output">The body of the response.</param>
    /// <param name="headers">Say who answers.</param>
    /// <param name="found">Keys with their values.</param>
    public static ValueTask WriteAsync(PipeWriter output, AnswerHeaders headers, KeyResult.Found found) =>
        WriteAsync(output, headers, found.Revision, found.Keys, found.HasMore, found.Count);

    private static ValueTask WriteAsync(
        PipeWriter output, AnswerHeaders headers, long revision, IReadOnlyList<KeyRecord> keys, bool hasMore, long count)
    {
        var header = new AnswerFields(stackalloc byte[NumbersBytesMax]);
        headers.Write(ref header, revision);
        var end = new AnswerFields(stackalloc byte[NumbersBytesMax]);
        end.Number(field: 3, hasMore ? 1u : 0u);
        end.Number(field: 4, (ulong)count);
        var length = (long)AnswerFields.BytesOf(header.Length) + end.Length;
        for (var i = 0; i < keys.Count; i++)
        {
            length += AnswerFields.BytesOf(keys[i].Stored.Length);
        }

        var isShort = length <= BlockBytes;
        var block = output.GetSpan(MessagePrefix.Bytes + (isShort ? (int)length : NumbersBytesMax * 2));
        MessagePrefix.Write(block, length);
        var fields = new AnswerFields(block[MessagePrefix.Bytes..]);
        fields.Bytes(field: 1, header.Written);
        if (!isShort)
        {
            output.Advance(MessagePrefix.Bytes + fields.Length);
            return WriteBlocksAsync(output, keys, end.Written.ToArray());
        }

        for (var i = 0; i < keys.Count; i++)
        {
            fields.Bytes(KeysField, keys[i].Stored);
        }

        end.Written.CopyTo(block[(MessagePrefix.Bytes + fields.Length)..]);
        output.Advance(MessagePrefix.Bytes + fields.Length + end.Length);
        return ValueTask.CompletedTask;
    }

    /// <summary>Writes keys as fast as the client takes them.</summary>
    private static async ValueTask WriteBlocksAsync(PipeWriter output, IReadOnlyList<KeyRecord> keys, byte[] end)
    {
        for (var next = 0; next < keys.Count;)
        {
            var block = output.GetMemory(Math.Max(BlockBytes, AnswerFields.BytesOf(keys[next].Stored.Length)));
            output.Advance(Fill(block.Span, keys, ref next));
            if ((await output.FlushAsync()).IsCompleted)
            {
                return; // The client is gone.
            }
        }

        await output.WriteAsync(end);
    }

    private static int Fill(Span<byte> block, IReadOnlyList<KeyRecord> keys, ref int next)
    {
        var fields = new AnswerFields(block);
        while (next < keys.Count && keys[next].Stored is var stored && fields.Length + AnswerFields.BytesOf(stored.Length) <= block.Length)
        {
            fields.Bytes(KeysField, stored);
            next++;
        }

        return fields.Length;
    }
}
