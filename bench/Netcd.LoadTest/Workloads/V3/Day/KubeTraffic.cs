using System.Diagnostics;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Workloads.V3.Store;

namespace Netcd.LoadTest.Workloads.V3.Day;

/// <summary>The requests and watches of one API server for each member. Thread-safe.</summary>
/// <remarks>Requests are sent on a schedule, and timed from when they were due, so that a stall counts in full.</remarks>
internal sealed class KubeTraffic : IDisposable
{
    /// <summary>Node leases, pods, events and gets, in the order in which they repeat.</summary>
    private const string Mix = "lplelgplelpg";

    private const int WritesInMix = 10;

    private readonly Lock _gate = new();
    private readonly List<(BenchServer Member, StoreClient Client)> _served = [];
    private readonly LoadTestOptions _options;
    private readonly Thread _schedule;
    private readonly long _lease;
    private (Latencies Writes, Latencies Gets, Latencies Events, int Failures) _seen = (new(), new(), new(), 0);
    private volatile bool _isStopped;

    public KubeTraffic(IReadOnlyList<BenchServer> members, LoadTestOptions options)
    {
        _options = options;
        _lease = ProtoField.Find(members[0].Call("Lease/LeaseGrant", ProtoField.Number(field: 1, 3600)), field: 2).Number;
        members.ToList().ForEach(Connect);
        _schedule = new Thread(Schedule);
        _schedule.Start();
    }

    /// <summary>Watches as an API server's cache does, and sends a share of the requests to a member.</summary>
    public void Connect(BenchServer member)
    {
        var client = new StoreClient(member.Endpoint);
        _ = WatchAsync(client, KubeObjects.Pods);
        _ = WatchAsync(client, KubeObjects.NodeLeases);
        lock (_gate)
        {
            _served.Add((member, client));
        }
    }

    /// <summary>Drains a member's requests, and closes its connection.</summary>
    public void Disconnect(BenchServer member)
    {
        StoreClient client;
        lock (_gate)
        {
            client = _served.Single(served => served.Member == member).Client;
            _served.Remove((member, client));
        }

        Thread.Sleep(TimeSpan.FromSeconds(1));
        client.Dispose();
    }

    /// <summary>Returns what clients have seen since the last call.</summary>
    public Metric[] Take(string phase)
    {
        lock (_gate)
        {
            var (writes, gets, events, failures) = _seen;
            _seen = (new(), new(), new(), 0);
            return
            [
                new($"{phase}, write p50 ms", writes.PercentileMs(percent: 50), Better.Lower),
                new($"{phase}, write p99 ms", writes.PercentileMs(percent: 99), Better.Lower),
                new($"{phase}, longest write ms", writes.PercentileMs(percent: 100), Better.Lower),
                new($"{phase}, get p99 ms", gets.PercentileMs(percent: 99), Better.Lower),
                new($"{phase}, watch event p99 ms", events.PercentileMs(percent: 99), Better.Lower),
                new($"{phase}, failed requests", failures, Better.Lower),
            ];
        }
    }

    public void Dispose()
    {
        _isStopped = true;
        _schedule.Join();
        _served.ForEach(static served => served.Client.Dispose());
    }

    private static bool IsFailure(Exception failure) =>
        failure is InvalidOperationException or HttpRequestException or IOException or OperationCanceledException;

    private void Schedule()
    {
        var startedAt = Stopwatch.GetTimestamp();
        for (var number = 0L; !_isStopped; number++)
        {
            var dueAt = startedAt + (number * WritesInMix * Stopwatch.Frequency / (_options.Rate * Mix.Length));
            while (Stopwatch.GetTimestamp() < dueAt)
            {
                Thread.Sleep(millisecondsTimeout: 1);
            }

            _ = SendAsync(number, dueAt);
        }
    }

    private async Task SendAsync(long number, long dueAt)
    {
        BenchServer member;
        StoreClient client;
        lock (_gate)
        {
            (member, client) = _served[Random.Shared.Next(_served.Count)];
        }

        var (kind, pod) = (Mix[(int)(number % Mix.Length)], KubeObjects.Pod(Random.Shared.Next(_options.Pods)));
        var request = kind switch
        {
            'g' => ProtoField.Text(field: 1, pod),
            'p' => KubeObjects.Write(pod, _options.PodBytes, dueAt, lease: 0),
            'e' => KubeObjects.Write(KubeObjects.Event(number), KubeObjects.EventBytes, dueAt, _lease),
            _ => KubeObjects.Write(KubeObjects.NodeLease(Random.Shared.Next(KubeObjects.NodeCount)), KubeObjects.NodeLeaseBytes, dueAt, 0),
        };
        var hasFailed = true;
        try
        {
            // The second field is a get's key, and a transaction's "succeeded".
            hasFailed = ProtoFields.Find(await client.SendAsync(kind == 'g' ? "KV/Range" : "KV/Txn", request), field: 2).Number == 0;
        }
        catch (Exception failure) when (IsFailure(failure) && _isStopped)
        {
            return; // The run is over.
        }
        catch (Exception failure) when (IsFailure(failure))
        {
            var (name, seconds) = (member.Member.Options.Name, Stopwatch.GetElapsedTime(dueAt).TotalSeconds);
            await Console.Error.WriteLineAsync($"  {name}, after {seconds:0.0} s: {failure.Message.ReplaceLineEndings(" ")}");
        }

        lock (_gate)
        {
            (kind == 'g' ? _seen.Gets : _seen.Writes).Add(Stopwatch.GetTimestamp() - dueAt);
            _seen.Failures += hasFailed ? 1 : 0;
        }
    }

    private async Task WatchAsync(StoreClient client, string prefix)
    {
        try
        {
            var withPrevious = ProtoField.Number(field: 6, 1);
            await client.StreamAsync("Watch/Watch", ProtoField.Bytes(field: 1, [.. StoreClient.Range(prefix), .. withPrevious]), OnEvents);
        }
        catch (Exception failure) when (IsFailure(failure))
        {
            // The member was disconnected.
        }
    }

    private void OnEvents(ReadOnlySpan<byte> response)
    {
        for (var events = new ProtoFields(response); events.MoveTo(field: 11);)
        {
            var dueAt = BitConverter.ToInt64(ProtoFields.Find(ProtoFields.Find(events.Bytes, field: 2).Bytes, field: 5).Bytes);
            lock (_gate)
            {
                _seen.Events.Add(Stopwatch.GetTimestamp() - dueAt);
            }
        }
    }
}
