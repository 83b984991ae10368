using System.Diagnostics;
using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.V3;

/// <summary>Starts a server on a copy of a directory in which etcd has stored 2 GB, and measures the time to the first read.</summary>
internal sealed class V3TakeOverWorkload(string? etcdCommand, int keyCount) : BenchWorkload("v3takeover")
{
    private const string Prefix = "big";
    private const string QuotaFlag = "--quota-backend-bytes=8000000000";

    private readonly int _valueBytes = 2_000_000_000 / keyCount;
    private string? _original;

    public override Measurement Measure(BenchTarget target)
    {
        using var server = target.Start();
        server.WaitUntilWritable();
        server.Kill();
        _original ??= Fill(target.NewFolder());
        server.Member.Wipe();
        BenchBinaries.Shell($"cp -a '{_original}' '{server.Folder}/data' && sync");
        var start = Stopwatch.GetTimestamp();
        server.Restart(QuotaFlag);
        server.WaitFor(V3CallTemplates.Get(Prefix, isSerializable: false), keyCount - 1, _valueBytes);
        var ready = Stopwatch.GetElapsedTime(start);
        var rssMB = server.RssMB;
        Thread.Sleep(TimeSpan.FromSeconds(10));
        return new Measurement(
            [
                new("ms to first read", ready.TotalMilliseconds, Better.Lower),
                new("RSS MB", rssMB, Better.Lower),
                new("RSS 10 s later MB", server.RssMB, Better.Lower),
            ],
            ErrorCount: 0);
    }

    /// <summary>Returns the data directory of a stopped etcd.</summary>
    private string Fill(string folder)
    {
        var command = BenchBinaries.ReleaseOf(etcdCommand)?.Server.Path ?? etcdCommand ?? BenchBinaries.InstallEtcd();
        using var target = new BenchTarget("original", command, new LoadTestOptions(), folder, isV3: true);
        using var etcd = target.Start(QuotaFlag);
        etcd.WaitUntilWritable();
        var fill = ClosedLoop.RunGrpc(
            etcd.Endpoint, IKeyApi.Clients, concurrency: 1, () => V3CallTemplates.Put(Prefix, _valueBytes), KeySource.EachOnce(keyCount),
            TimeSpan.MaxValue);
        etcd.Stop();
        Directory.Move($"{etcd.Folder}/data", $"{folder}-data");
        return fill.ErrorCount == 0 ? $"{folder}-data" : throw new InvalidOperationException($"etcd failed {fill.ErrorCount} puts.");
    }
}
