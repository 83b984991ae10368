using System.Buffers.Binary;
using System.Net;
using System.Text;
using Netcd.LoadTest.Grpc;

namespace Netcd.LoadTest.Workloads.V3.Store;

/// <summary>Makes v3 calls of any size, to prepare a store. Too slow to measure a rate. Thread-safe.</summary>
internal sealed class StoreClient(IPEndPoint server) : IDisposable
{
    private const int MessageHeaderBytes = 5;
    private const int TxnOpsMax = 100;
    private const int TxnBytesMax = 1_000_000;
    private const int DeletedKeysMax = 20_000; // etcd times out on a million.

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromMinutes(5) };

    /// <summary>Returns the key with a number, as the call templates write it.</summary>
    public static byte[] Key(string prefix, int number, string suffix = "") => Encoding.ASCII.GetBytes($"{prefix}/{number:D7}{suffix}");

    /// <summary>Encodes the fields that select all keys with a prefix.</summary>
    public static byte[] Range(string prefix) =>
    [
        .. ProtoField.Bytes(field: 1, Encoding.ASCII.GetBytes($"{prefix}/")),
        .. ProtoField.Bytes(field: 2, Encoding.ASCII.GetBytes($"{prefix}0")),
    ];

    /// <summary>Puts numbered keys, in transactions of up to 100 keys and 1 MB.</summary>
    public void Fill(string prefix, int keyCount, int valueBytes, long lease = 0)
    {
        var value = new byte[valueBytes];
        var batches = Enumerable.Range(start: 0, keyCount).Chunk(Math.Clamp(TxnBytesMax / valueBytes, 1, TxnOpsMax));
        Parallel.ForEach(batches, new ParallelOptions { MaxDegreeOfParallelism = 2 }, batch =>
        {
            using var txn = new MemoryStream();
            foreach (var number in batch)
            {
                txn.Write(ProtoField.Bytes(field: 2, ProtoField.Bytes(field: 2, PutRequest(Key(prefix, number), value, lease))));
            }

            Call("KV/Txn", txn.ToArray());
        });
    }

    public long Put(byte[] key, int valueBytes) => Call("KV/Put", PutRequest(key, new byte[valueBytes], lease: 0));

    public long Delete(byte[] key) => Call("KV/DeleteRange", ProtoField.Bytes(field: 1, key));

    /// <summary>Deletes numbered keys, range by range, and returns the last revision.</summary>
    public long DeleteAll(string prefix, int keyCount) => Enumerable.Range(start: 0, keyCount).Chunk(DeletedKeysMax).Max(batch => Call(
        "KV/DeleteRange",
        [.. ProtoField.Bytes(field: 1, Key(prefix, batch[0])), .. ProtoField.Bytes(field: 2, Key(prefix, batch[^1] + 1))]));

    /// <summary>Calls a method of <c>etcdserverpb</c>, and returns the revision in the header of its response.</summary>
    /// <exception cref="InvalidOperationException">The call failed.</exception>
    public long Call(string method, byte[] message)
    {
        var body = new byte[MessageHeaderBytes + message.Length];
        BinaryPrimitives.WriteInt32BigEndian(body.AsSpan(1), message.Length);
        message.CopyTo(body, MessageHeaderBytes);
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://{server}/etcdserverpb.{method}")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Headers = { { "te", "trailers" } },
            Content = new ByteArrayContent(body) { Headers = { { "content-type", "application/grpc" } } },
        };

        // Wait for the tasks instead of continuing on them, since continuations run on the one socket thread.
        using var response = _http.SendAsync(request).GetAwaiter().GetResult();
        var bytes = response.Content.ReadAsByteArrayAsync().GetAwaiter().GetResult();
        return bytes.Length > MessageHeaderBytes
            ? ReadRevision(bytes.AsSpan(MessageHeaderBytes))
            : throw new InvalidOperationException($"{method} failed:\n{response.Headers}{response.TrailingHeaders}");
    }

    public void Dispose() => _http.Dispose();

    private static byte[] PutRequest(byte[] key, byte[] value, long lease) =>
        [.. ProtoField.Bytes(field: 1, key), .. ProtoField.Bytes(field: 2, value), .. ProtoField.Number(field: 3, lease)];

    /// <summary>The header is the first field of a response, and has only varints.</summary>
    private static long ReadRevision(ReadOnlySpan<byte> response)
    {
        const int RevisionTag = 3 << 3;
        using var header = new BinaryReader(new MemoryStream(response.Slice(2, response[1]).ToArray()));
        while (header.ReadByte() != RevisionTag)
        {
            header.Read7BitEncodedInt64();
        }

        return header.Read7BitEncodedInt64();
    }
}
