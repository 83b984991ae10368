using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Workloads.V3.Store;

namespace Netcd.LoadTest.Workloads.V3.Day;

/// <summary>The keys and values of a Kubernetes cluster, and the requests for them.</summary>
internal static class KubeObjects
{
    public const string Pods = "/registry/pods", NodeLeases = "/registry/leases", Reports = "/registry/reports";
    public const int NodeCount = 5000, NodeLeaseBytes = 500, EventBytes = 700;

    private static readonly byte[] Noise = RandomNumberGenerator.GetBytes(2 << 20); // As with encryption at rest.

    public static string Pod(int number) =>
        string.Create(CultureInfo.InvariantCulture, $"{Pods}/team-{number % 500:D3}/web-{unchecked((uint)number * 2654435761):x8}");

    public static string NodeLease(int number) => string.Create(CultureInfo.InvariantCulture, $"{NodeLeases}/nodes/node-{number:D5}");

    public static string Event(long number) =>
        string.Create(CultureInfo.InvariantCulture, $"/registry/events/{number % 499:D3}/{number:D9}");

    public static string Report(int number) => string.Create(CultureInfo.InvariantCulture, $"{Reports}/{number:D9}");

    /// <summary>Encodes a transaction's put. The value begins with the timestamp at which it was due.</summary>
    public static byte[] Put(string key, int valueBytes, long dueAt, long lease = 0)
    {
        var value = Noise.AsSpan(Random.Shared.Next(Noise.Length - valueBytes), valueBytes).ToArray();
        BitConverter.TryWriteBytes(value, dueAt);
        byte[] put = [.. ProtoField.Text(field: 1, key), .. ProtoField.Bytes(field: 2, value), .. ProtoField.Number(field: 3, lease)];
        return ProtoField.Bytes(field: 2, ProtoField.Bytes(field: 2, put));
    }

    /// <summary>Encodes a write as an API server does: if the key's revision is as expected, put; else get.</summary>
    public static byte[] Write(string key, int valueBytes, long dueAt, long lease)
    {
        const int Equal = 0, Greater = 1, ModRevision = 2;
        byte[] compare =
        [
            .. ProtoField.Number(field: 1, lease == 0 ? Greater : Equal), .. ProtoField.Number(field: 2, ModRevision),
            .. ProtoField.Text(field: 3, key), .. ProtoField.Number(field: 6, 0),
        ];
        var get = ProtoField.Bytes(field: 1, ProtoField.Text(field: 1, key));
        return [.. ProtoField.Bytes(field: 1, compare), .. Put(key, valueBytes, dueAt, lease), .. ProtoField.Bytes(field: 3, get)];
    }

    /// <summary>Writes some of the keys in a random order, as a cluster's life does.</summary>
    public static void Load(StoreClient client, int count, int of, int valueBytes, Func<int, string> keyOf)
    {
        var order = Enumerable.Range(start: 0, of).ToArray();
        Random.Shared.Shuffle(order);
        var batches = order.Take(count).Chunk(1 + (60_000 / (valueBytes + 400)));
        Parallel.ForEach(batches, new ParallelOptions { MaxDegreeOfParallelism = 4 }, batch =>
        {
            using var txn = new MemoryStream();
            Array.ForEach(batch, number => txn.Write(Put(keyOf(number), valueBytes, Stopwatch.GetTimestamp())));
            client.Call("KV/Txn", txn.ToArray());
        });
    }

    /// <summary>Lists all pods in pages, as an API server does when it starts. Returns their number.</summary>
    public static int ListPods(StoreClient client)
    {
        var (from, revision, count) = (ProtoField.Text(field: 1, $"{Pods}/"), 0L, 0);
        while (true)
        {
            var page = client.Send(
                "KV/Range",
                [
                    .. from, .. ProtoField.Text(field: 2, $"{Pods}0"), .. ProtoField.Number(field: 3, 10_000),
                    .. ProtoField.Number(field: 4, revision),
                ]);
            revision = revision == 0 ? StoreClient.RevisionOf(page) : revision;
            ReadOnlySpan<byte> last = default;
            for (var fields = new ProtoFields(page); fields.MoveTo(field: 2); count++)
            {
                last = fields.Bytes;
            }

            if (ProtoFields.Find(page, field: 3).Number == 0)
            {
                return count;
            }

            from = ProtoField.Bytes(field: 1, [.. ProtoFields.Find(last, field: 1).Bytes, 0]);
        }
    }
}
