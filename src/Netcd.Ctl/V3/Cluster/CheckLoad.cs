using System.Diagnostics;
using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output.Progress;

namespace Netcd.Ctl.V3.Cluster;

/// <summary>Puts random keys under a prefix from many connections, and collects the latencies.</summary>
internal sealed class CheckLoad(ByteString prefix, int keyBytes, int valueBytes)
{
    private readonly ByteString _value = ByteString.CopyFrom(new byte[valueBytes]);
    private readonly Lock _lock = new();
    private long _started;
    private double _sum;
    private double _sumOfSquares;

    /// <summary>Counts the puts, also those that fail.</summary>
    public ProgressMeter? Progress { get; set; }

    public long Completed { get; private set; }

    public double SlowestSeconds { get; private set; }

    public double DeviationSeconds =>
        Completed == 0 ? 0 : Math.Sqrt(Math.Max((_sumOfSquares / Completed) - Math.Pow(_sum / Completed, 2), 0));

    public double PutsPerSecond { get; private set; }

    /// <summary>The number of failed puts for each error.</summary>
    public Dictionary<string, int> Errors { get; } = [];

    /// <summary>Starts puts until there were enough or the token is canceled, and waits for those in progress.</summary>
    /// <param name="clients">One client for each concurrent put.</param>
    /// <param name="count">The maximum number of puts.</param>
    /// <param name="ratePerSecond">The maximum rate; may be infinite.</param>
    /// <param name="stop">Stops new puts.</param>
    public async Task RunAsync(IReadOnlyList<NetcdV3Client> clients, long count, double ratePerSecond, CancellationToken stop)
    {
        var clock = Stopwatch.StartNew();
        await Task.WhenAll(clients.Select(async client =>
        {
            while (Interlocked.Increment(ref _started) is var number && number <= count)
            {
                var wait = TimeSpan.FromSeconds(Math.Max(((number - 1) / ratePerSecond) - clock.Elapsed.TotalSeconds, 0));
                await Task.Delay(wait, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (stop.IsCancellationRequested)
                {
                    return;
                }

                await PutAsync(client);
                Progress?.Add(amount: 1);
            }
        }));
        PutsPerSecond = Completed / clock.Elapsed.TotalSeconds;
    }

    private async Task PutAsync(NetcdV3Client client)
    {
        var key = new byte[prefix.Length + keyBytes];
        prefix.CopyTo(key, position: 0);
        Random.Shared.NextBytes(key.AsSpan(prefix.Length, sizeof(long)));
        var start = Stopwatch.GetTimestamp();
        try
        {
            await client.Keys.PutAsync(new PutRequest { Key = UnsafeByteOperations.UnsafeWrap(key), Value = _value });
            var seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
            lock (_lock)
            {
                (Completed, SlowestSeconds) = (Completed + 1, Math.Max(SlowestSeconds, seconds));
                (_sum, _sumOfSquares) = (_sum + seconds, _sumOfSquares + (seconds * seconds));
            }
        }
        catch (NetcdV3Exception failure)
        {
            var text = V3Session.Describe(failure);
            lock (_lock)
            {
                Errors[text] = Errors.GetValueOrDefault(text) + 1;
            }
        }
    }
}
