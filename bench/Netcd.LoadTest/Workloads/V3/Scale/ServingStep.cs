using System.Text;
using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;

namespace Netcd.LoadTest.Workloads.V3.Scale;

/// <summary>Measures requests for random keys of a large store, cached and cold, and what other clients notice of them.</summary>
internal sealed class ServingStep(LargeStore store, TimeSpan duration)
{
    private const int PutBytesMax = 16_000; // The client sends a request as one frame.

    private static readonly TimeSpan DropInterval = TimeSpan.FromMilliseconds(500);
    private static readonly byte[] Key = [.. Encoding.ASCII.GetBytes($"{LargeStore.Prefix}/"), .. CallKey.Digits];

    public void Run()
    {
        Measure("get", clients: 16, () => V3CallTemplates.Get(LargeStore.Prefix, isSerializable: false));
        Measure("page of 100", clients: 4, Page);
        Measure("compare a value", clients: 16, Compare);
        Measure("put with prev_kv", clients: 16, Put);
        store.Client.Compact(store.Client.ReadStatus().Revision); // The later steps get the size that was loaded.
        store.BesidePuts("compact those puts", () => store.Add(
            "compact those puts, longest lag of db ms", BackendLag.MeasureLongest(store.Server, store.Client, duration).TotalMilliseconds));
    }

    private static GrpcCallTemplate Page() => new(
        "/etcdserverpb.KV/Range",
        [
            .. ProtoField.Bytes(field: 1, Key),
            .. ProtoField.Bytes(field: 2, Encoding.ASCII.GetBytes($"{LargeStore.Prefix}0")),
            .. ProtoField.Number(field: 3, 100),
        ]);

    /// <summary>A transaction that writes, so that the compare runs when the entry is applied. The lengths are equal.</summary>
    private GrpcCallTemplate Compare() => new(
        "/etcdserverpb.KV/Txn",
        [
            .. ProtoField.Bytes(
                field: 1,
                [
                    .. ProtoField.Number(field: 1, value: 3), // NOT_EQUAL
                    .. ProtoField.Number(field: 2, value: 3), // VALUE
                    .. ProtoField.Bytes(field: 3, Key),
                    .. ProtoField.Bytes(field: 7, Value()),
                ]),
            .. ProtoField.Bytes(field: 2, ProtoField.Bytes(field: 2, ProtoField.Bytes(field: 1, "compared"u8))),
        ]);

    private GrpcCallTemplate Put() => new(
        "/etcdserverpb.KV/Put",
        [.. ProtoField.Bytes(field: 1, Key), .. ProtoField.Bytes(field: 2, Value()), .. ProtoField.Number(field: 4, 1)]);

    private byte[] Value() => new byte[Math.Min(store.ValueBytes, PutBytesMax)];

    private void Measure(string name, int clients, Func<GrpcCallTemplate> template)
    {
        PageCache.Drop(store.Server);
        var (before, count) = (ProcessUsage.DiskBytes(store.Server.ProcessId).Read, 0);
        Repeater.While(() => count = Send($"cold {name}", clients, template), DropInterval, () => PageCache.Drop(store.Server));
        store.Add($"cold {name}, disk KB/request", (ProcessUsage.DiskBytes(store.Server.ProcessId).Read - before) / 1e3 / count);
        PageCache.Fill(store.Server);
        Send($"cached {name}", clients, template);
    }

    /// <returns>The number of requests.</returns>
    private int Send(string name, int clients, Func<GrpcCallTemplate> template)
    {
        using var puts = FixedRateWriter.ForV3(store.Server.Endpoint);
        using var gets = FixedRateWriter.ForV3Reads(store.Server.Endpoint);
        var keys = KeySource.Random(store.KeyCount - 1); // The last key keeps its value: starts wait for it.
        var result = ClosedLoop.RunGrpc(store.Server.Endpoint, clients, concurrency: 1, template, keys, duration);
        puts.Stop();
        gets.Stop();
        store.ErrorCount += result.ErrorCount + puts.ErrorCount + gets.ErrorCount;
        store.Add($"{name}, requests/s", result.RequestsPerSecond, Better.Higher);
        store.Add($"{name}, p99 of other gets ms", gets.Latencies.PercentileMs(percent: 99));
        store.Add($"{name}, p99 of other puts ms", puts.Latencies.PercentileMs(percent: 99));
        return result.Latencies.Count;
    }
}
