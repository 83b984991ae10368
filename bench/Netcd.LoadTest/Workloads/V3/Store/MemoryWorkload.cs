using System.Diagnostics;
using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.V3.Store;

/// <summary>Measures resident memory after a store is filled, after SIGKILL and a restart, and after compacting all away.</summary>
internal sealed class MemoryWorkload(string name, int megabytes, int valueBytes) : BenchWorkload(name)
{
    private const string Prefix = "memory";

    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(10);

    public override Measurement Measure(BenchTarget target)
    {
        var keyCount = (int)(megabytes * 1_000_000L / valueBytes);
        using var server = target.V3.Start();
        server.WaitUntilWritable();
        server.ExtraFlags = "--quota-backend-bytes 8000000000";
        server.KillAndRestart();
        server.WaitUntilWritable();

        var start = Stopwatch.GetTimestamp();
        using (var filler = new StoreClient(server.Endpoint))
        {
            filler.Fill(Prefix, keyCount, valueBytes);
        }

        var (fillTime, fillCpu, filledMB) = (Stopwatch.GetElapsedTime(start), server.Cpu, server.RssMB);
        Thread.Sleep(SettleTime);
        var settledMB = server.RssMB;

        server.KillAndRestart();
        server.WaitFor(V3CallTemplates.Get(Prefix, isSerializable: false), keyCount - 1, valueBytes);
        Thread.Sleep(SettleTime);
        var restartedMB = server.RssMB;

        using var client = new StoreClient(server.Endpoint);
        var deletedAt = client.DeleteAll(Prefix, keyCount);
        using var puts = FixedRateWriter.ForV3(server.Endpoint);
        client.Call("KV/Compact", ProtoField.Number(field: 1, deletedAt));
        Thread.Sleep(SettleTime);
        puts.Stop();
        return new Measurement(
            [
                new("fill MB/s", megabytes / fillTime.TotalSeconds, Better.Higher),
                new("fill server CPU s", fillCpu.TotalSeconds, Better.Lower),
                new("RSS at the last put MB", filledMB, Better.Lower),
                new("RSS 10 s later MB", settledMB, Better.Lower),
                new("RSS 10 s after a restart MB", restartedMB, Better.Lower),
                new("RSS 10 s after compacting all MB", server.RssMB, Better.Lower),
                new("longest put meanwhile ms", puts.Latencies.PercentileMs(percent: 100), Better.Lower),
            ],
            puts.ErrorCount);
    }
}
