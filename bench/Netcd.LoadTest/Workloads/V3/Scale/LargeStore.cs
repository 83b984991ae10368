using System.Diagnostics;
using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Workloads.V3.Store;

namespace Netcd.LoadTest.Workloads.V3.Scale;

/// <summary>The server that the steps of <see cref="ScaleWorkload"/> share, and their figures.</summary>
internal sealed class LargeStore : IDisposable
{
    public const string Prefix = "large";

    private static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(100);

    private readonly List<Metric> _metrics = [];

    public LargeStore(BenchTarget target, LoadTestOptions options)
    {
        (KeyCount, ValueBytes) = ((int)options.ScaleKeyCount, options.ValueBytes);

        // By default etcd would keep 100,000 entries in memory, which is the whole load.
        var quota = Math.Max(options.Megabytes * 4_000_000L, 8_000_000_000);
        Server = target.Start($"--quota-backend-bytes={quota}", "--snapshot-count=2000");
        Client = new StoreClient(Server.Endpoint);
    }

    public BenchServer Server { get; }

    public StoreClient Client { get; }

    public int KeyCount { get; }

    public int ValueBytes { get; }

    public long ErrorCount { get; set; }

    public long FileBytes => new FileInfo(Server.BackendPath).Length;

    public Measurement Result => new(_metrics, ErrorCount);

    /// <summary>Returns how long an action takes.</summary>
    public static double Seconds(Action action)
    {
        var start = Stopwatch.GetTimestamp();
        action();
        return Stopwatch.GetElapsedTime(start).TotalSeconds;
    }

    /// <summary>Also prints the figure at once, since a run is long and a later step may fail.</summary>
    public void Add(string name, double value, Better better = Better.Lower)
    {
        _metrics.Add(new Metric(name, value, better));
        Console.Error.WriteLine($"  {name}: {value:0.##}");
    }

    /// <summary>Runs an action, and adds its duration and the most memory that a server has meanwhile.</summary>
    public void Observe(string name, BenchServer server, Action action)
    {
        var peakMB = 0.0;
        Repeater.While(() => Add($"{name}, s", Seconds(action)), SampleInterval, () => peakMB = Math.Max(peakMB, server.OwnMB));
        Add($"{name}, most own memory MB", peakMB);
    }

    /// <summary>Runs an action beside paced puts, and adds the longest.</summary>
    public void BesidePuts(string name, Action action)
    {
        using var puts = FixedRateWriter.ForV3(Server.Endpoint);
        action();
        puts.Stop();
        ErrorCount += puts.ErrorCount;
        Add($"{name}, longest put ms", puts.Latencies.PercentileMs(percent: 100));
    }

    /// <summary>Waits until a member serves the last key.</summary>
    public void WaitForKeys(BenchServer member, bool isSerializable = false) =>
        member.WaitFor(V3CallTemplates.Get(Prefix, isSerializable), KeyCount - 1, ValueBytes);

    /// <summary>Starts the stopped server, and adds the time until the first read and its memory then.</summary>
    public void Start(string name)
    {
        Server.Volume?.Remount();
        Add($"{name}, s", Seconds(() =>
        {
            Server.Restart();
            WaitForKeys(Server);
        }));
        Add($"{name}, own memory MB", Server.OwnMB);
    }

    public void Dispose()
    {
        Client.Dispose();
        Server.Dispose();
    }
}
