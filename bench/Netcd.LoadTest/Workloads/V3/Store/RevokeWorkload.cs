using System.Diagnostics;
using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.V3.Store;

/// <summary>Measures the longest put, get and renewal of another lease while a lease with 500,000 keys is revoked.</summary>
internal sealed class RevokeWorkload() : BenchWorkload("v3revoke")
{
    private const string Prefix = "leased";
    private const int KeyCount = 500_000;
    private const long RevokedLease = 1;
    private const long RenewedLease = 2;

    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(2);

    public override Measurement Measure(BenchTarget target)
    {
        using var server = target.V3.Start();
        server.WaitUntilWritable();
        using var client = new StoreClient(server.Endpoint);
        foreach (var lease in new[] { RevokedLease, RenewedLease })
        {
            client.Call("Lease/LeaseGrant", [.. ProtoField.Number(field: 1, 3600), .. ProtoField.Number(field: 2, lease)]);
        }

        client.Fill(Prefix, KeyCount, valueBytes: 64, RevokedLease);
        using var stop = new CancellationTokenSource();
        var get = MeasureLongestMs(server, V3CallTemplates.Get(Prefix, isSerializable: false), stop.Token);
        var renewal = MeasureLongestMs(
            server, new GrpcCallTemplate("/etcdserverpb.Lease/LeaseKeepAlive", ProtoField.Number(field: 1, RenewedLease)), stop.Token);
        using var puts = FixedRateWriter.ForV3(server.Endpoint);
        Thread.Sleep(SettleTime);
        var start = Stopwatch.GetTimestamp();
        client.Call("Lease/LeaseRevoke", ProtoField.Number(field: 1, RevokedLease));
        var revocation = Stopwatch.GetElapsedTime(start);
        Thread.Sleep(SettleTime);
        puts.Stop();
        stop.Cancel();
        return new Measurement(
            [
                new("revocation ms", revocation.TotalMilliseconds, Better.Lower),
                new("longest put ms", puts.Latencies.PercentileMs(percent: 100), Better.Lower),
                new("longest get ms", get.Result.LongestMs, Better.Lower),
                new("longest renewal ms", renewal.Result.LongestMs, Better.Lower),
            ],
            puts.ErrorCount + get.Result.Errors + renewal.Result.Errors);
    }

    /// <summary>Repeats a call on its own connection and thread, with a pause of a millisecond.</summary>
    private static Task<(double LongestMs, long Errors)> MeasureLongestMs(BenchServer server, GrpcCallTemplate call, CancellationToken stop)
    {
        return Task.Factory.StartNew(Repeat, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        (double, long) Repeat()
        {
            using var client = new BlockingGrpcClient(server.Endpoint, call);
            var (longestMs, errors) = (0.0, 0L);
            client.Call(key: 0); // Warm up.
            while (!stop.WaitHandle.WaitOne(millisecondsTimeout: 1))
            {
                var start = Stopwatch.GetTimestamp();
                errors += client.Call(key: 0) > 0 ? 0 : 1;
                longestMs = Math.Max(longestMs, Stopwatch.GetElapsedTime(start).TotalMilliseconds);
            }

            return (longestMs, errors);
        }
    }
}
