using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.V3.Store;

/// <summary>Measures gets of the first version of a key while it has 2,000 versions, and again when it has 200,000.</summary>
internal sealed class OldRevisionWorkload(TimeSpan duration) : BenchWorkload("v3oldget")
{
    private const string Prefix = "busy";
    private const int ValueBytes = 64;

    public override Measurement Measure(BenchTarget target)
    {
        using var server = target.V3.Start();
        server.WaitUntilWritable();
        using var client = new StoreClient(server.Endpoint);
        var key = StoreClient.Key(Prefix, number: 0);
        byte[] get = [.. ProtoField.Bytes(field: 1, key), .. ProtoField.Number(field: 4, client.Put(key, ValueBytes))];
        byte[] put = [.. ProtoField.Bytes(field: 1, key), .. ProtoField.Bytes(field: 2, new byte[ValueBytes])];
        var (metrics, errors, written) = (new List<Metric>(), 0L, 1);
        foreach (var versions in new[] { 2_000, 200_000 })
        {
            errors += ClosedLoop.RunGrpc(
                server.Endpoint, connectionCount: 4, concurrency: 64, () => new GrpcCallTemplate("/etcdserverpb.KV/Put", put),
                KeySource.EachOnce(versions - written), TimeSpan.MaxValue).ErrorCount;
            written = versions;
            var gets = ClosedLoop.RunGrpc(
                server.Endpoint, connectionCount: 1, concurrency: 1, () => new GrpcCallTemplate("/etcdserverpb.KV/Range", get),
                KeySource.Random(keyCount: 1), duration);
            metrics.Add(new($"median with {versions} versions us", gets.Latencies.PercentileMs(percent: 50) * 1000, Better.Lower));
            errors += gets.ErrorCount;
        }

        return new Measurement(metrics, errors);
    }
}
