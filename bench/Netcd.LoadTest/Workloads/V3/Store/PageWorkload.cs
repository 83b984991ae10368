using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.V3.Store;

/// <summary>
/// Measures pages and counts over keys of 1 KB: first at the current revision, then 5000 revisions back while writes go on. A third each
/// of those writes create, update and delete a key, anywhere in the range.
/// </summary>
internal sealed class PageWorkload(int keyCount, TimeSpan duration) : BenchWorkload("v3pages")
{
    private const string Prefix = "pods";
    private const int ValueBytes = 1024;
    private const int RevisionsBack = 5000;

    private static readonly TimeSpan WritePause = TimeSpan.FromMilliseconds(10);

    private static readonly (string Name, byte[] Fields)[] Reads =
    [
        ("page of 500", ProtoField.Number(field: 3, 500)),
        ("keys_only page of 500", [.. ProtoField.Number(field: 3, 500), .. ProtoField.Number(field: 8, 1)]),
        ("count_only", ProtoField.Number(field: 9, 1)),
        ("limit 1", ProtoField.Number(field: 3, 1)),
    ];

    public override Measurement Measure(BenchTarget target)
    {
        using var server = target.V3.Start();
        server.WaitUntilWritable();
        using var client = new StoreClient(server.Endpoint);
        client.Fill(Prefix, keyCount, ValueBytes);
        var (metrics, errors) = (new List<Metric>(), 0L);
        Array.ForEach(Reads, read => Run(read.Name, read.Fields));

        var (writes, revision) = (0, 0L);
        Parallel.For(0, RevisionsBack, new ParallelOptions { MaxDegreeOfParallelism = 4 }, _ => Write());
        using var stop = new CancellationTokenSource();
        var writer = Task.Run(() =>
        {
            while (!stop.Token.WaitHandle.WaitOne(WritePause))
            {
                Write();
            }
        });
        foreach (var (name, fields) in Reads)
        {
            Run($"old {name}", [.. fields, .. ProtoField.Number(field: 4, Volatile.Read(ref revision) - RevisionsBack + 10)]);
        }

        stop.Cancel();
        writer.Wait();
        return new Measurement(metrics, errors);

        void Write()
        {
            var count = Interlocked.Increment(ref writes);
            var number = (int)(count * 7919L % keyCount); // A prime stride spreads the writes over the range.
            Volatile.Write(ref revision, (count % 3) switch
            {
                0 => client.Put(StoreClient.Key(Prefix, number, suffix: "+"), ValueBytes),
                1 => client.Put(StoreClient.Key(Prefix, number), ValueBytes),
                _ => client.Delete(StoreClient.Key(Prefix, number)),
            });
        }

        void Run(string name, byte[] fields)
        {
            var cpuBefore = server.Cpu;
            var result = ClosedLoop.RunGrpc(
                server.Endpoint, connectionCount: 4, concurrency: 1,
                () => new GrpcCallTemplate("/etcdserverpb.KV/Range", [.. StoreClient.Range(Prefix), .. fields]),
                KeySource.Random(keyCount: 1), duration);
            metrics.Add(new($"{name}, requests/s", result.RequestsPerSecond, Better.Higher));
            metrics.Add(new($"{name}, server CPU us", (server.Cpu - cpuBefore).TotalMicroseconds / result.Latencies.Count, Better.Lower));
            errors += result.ErrorCount;
        }
    }
}
