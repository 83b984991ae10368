using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.V3.Store;

/// <summary>Makes v3 calls of any size, to prepare a store. Too slow to measure a rate. Thread-safe.</summary>
internal sealed class StoreClient(IPEndPoint server) : IDisposable
{
    private const int MessageHeaderBytes = 5;
    private const int TxnOpsMax = 100;
    private const int TxnBytesMax = 1_000_000;
    private const int TxnsInFlight = 4;
    private const int DeletedKeysMax = 20_000; // etcd times out on a million.

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, SslOptions = BenchEndPoint.TlsOf(server) })
    {
        Timeout = TimeSpan.FromMinutes(15),
    };

    public void UseToken(string token) => _http.DefaultRequestHeaders.Add("token", token);

    /// <summary>Puts gRPC's header before a message.</summary>
    public static byte[] Frame(byte[] message)
    {
        byte[] body = [.. new byte[MessageHeaderBytes], .. message];
        BinaryPrimitives.WriteInt32BigEndian(body.AsSpan(1), message.Length);
        return body;
    }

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
        var batches = Enumerable.Range(start: 0, keyCount).Chunk(Math.Clamp(TxnBytesMax / valueBytes, 1, TxnOpsMax));
        Parallel.ForEach(batches, new ParallelOptions { MaxDegreeOfParallelism = TxnsInFlight }, batch =>
        {
            using var txn = new MemoryStream();
            foreach (var number in batch)
            {
                var value = ObjectLikeValues.Of(number, valueBytes);
                txn.Write(ProtoField.Bytes(field: 2, ProtoField.Bytes(field: 2, PutRequest(Key(prefix, number), value, lease))));
            }

            Call("KV/Txn", txn.ToArray());
        });
    }

    public long Put(byte[] key, int valueBytes) => Call("KV/Put", PutRequest(key, new byte[valueBytes], lease: 0));

    public long Delete(byte[] key) => Call("KV/DeleteRange", ProtoField.Bytes(field: 1, key));

    /// <summary>Deletes numbered keys, range by range, and returns the last revision.</summary>
    public long DeleteAll(string prefix, int keyCount) => Enumerable.Range(start: 0, keyCount).Chunk(DeletedKeysMax).Max(
        batch => Call("KV/DeleteRange", Between(prefix, batch[0], batch[^1])));

    /// <summary>Deletes the numbered keys except every tenth, and returns the last revision.</summary>
    public long DeleteNineTenths(string prefix, int keyCount) => Enumerable.Range(start: 0, (keyCount + 9) / 10).Chunk(TxnOpsMax).Max(
        tens => Call("KV/Txn", [.. tens.SelectMany(ten =>
            ProtoField.Bytes(field: 2, ProtoField.Bytes(field: 3, Between(prefix, (ten * 10) + 1, (ten * 10) + 9))))]));

    /// <summary>Compacts, and waits until the member says that it has removed the revisions.</summary>
    public void Compact(long revision) => Call("KV/Compact", [.. ProtoField.Number(field: 1, revision), .. ProtoField.Number(field: 2, 1)]);

    public (long Revision, long Term, long AppliedIndex, long UsedBytes) ReadStatus()
    {
        var status = Send("Maintenance/Status", []);
        return (
            RevisionOf(status), ProtoField.Find(status, field: 6).Number, ProtoField.Find(status, field: 7).Number,
            ProtoField.Find(status, field: 9).Number);
    }

    /// <summary>Calls a method of <c>etcdserverpb</c>, and returns the revision in the header of its response.</summary>
    public long Call(string method, byte[] message) => RevisionOf(Send(method, message));

    /// <summary>Calls a method of <c>etcdserverpb</c>, and returns its response.</summary>
    /// <exception cref="InvalidOperationException">The call failed.</exception>
    public byte[] Send(string method, byte[] message) => SendAsync(method, message).GetAwaiter().GetResult();

    /// <inheritdoc cref="Send"/>
    /// <remarks>The caller continues on the one socket thread.</remarks>
    public async Task<byte[]> SendAsync(string method, byte[] message)
    {
        byte[]? last = null;
        var metadata = await StreamAsync(method, message, response => last = response.ToArray());
        return last ?? throw new InvalidOperationException($"{method} failed:\n{metadata.Headers}{metadata.Trailers}");
    }

    /// <summary>Sends one request, and passes each response on, until the call ends.</summary>
    public async Task<(HttpHeaders Headers, HttpHeaders Trailers)> StreamAsync(
        string method, byte[] message, Action<ReadOnlySpan<byte>> onResponse)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{BenchEndPoint.UrlOf(server)}/etcdserverpb.{method}")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Headers = { { "te", "trailers" } },
            Content = new ByteArrayContent(Frame(message)) { Headers = { { "content-type", "application/grpc" } } },
        };
        using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        await using var body = await response.Content.ReadAsStreamAsync();
        var header = new byte[MessageHeaderBytes];
        while (await body.ReadAtLeastAsync(header, header.Length, throwOnEndOfStream: false) == header.Length)
        {
            var length = BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(1));
            using var buffer = MemoryPool<byte>.Shared.Rent(length);
            await body.ReadExactlyAsync(buffer.Memory[..length]);
            onResponse(buffer.Memory.Span[..length]);
        }

        return (response.Headers, response.TrailingHeaders);
    }

    public void Dispose() => _http.Dispose();

    public static long RevisionOf(byte[] response) => ProtoField.Find(ProtoField.Find(response, field: 1).Bytes, field: 3).Number;

    private static byte[] Between(string prefix, int first, int last) =>
        [.. ProtoField.Bytes(field: 1, Key(prefix, first)), .. ProtoField.Bytes(field: 2, Key(prefix, last, suffix: "\0"))];

    private static byte[] PutRequest(byte[] key, byte[] value, long lease) =>
        [.. ProtoField.Bytes(field: 1, key), .. ProtoField.Bytes(field: 2, value), .. ProtoField.Number(field: 3, lease)];
}
