using System.Diagnostics;
using System.Globalization;
using Netcd.TestKit;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;
using Xunit.Abstractions;

namespace Netcd.EndToEnd.Tests.Faults;

/// <summary>Runs a long mixed load with snapshots, watches and expiry. Memory and handle counts must be flat at the end.</summary>
public sealed class SoakTests(ITestOutputHelper output)
{
    private const int Clients = 8;
    private const int Keys = 5000;
    private const int Samples = 200;
    private const double ToleranceFraction = 0.10;
    private const int ToleranceKiB = 16 * 1024; // The runtime's heap fluctuates by a few MB.
    private const int ToleranceHandles = 20;

    /// <summary>20 minutes in the long run, or NETCD_SOAK_SECONDS. In CI, just long enough to exercise the load itself.</summary>
    private static int Seconds =>
        int.TryParse(Environment.GetEnvironmentVariable("NETCD_SOAK_SECONDS"), CultureInfo.InvariantCulture, out var seconds)
            ? seconds
            : LongRun.Choose(inCi: 20, inLongRun: 1200);

    [Fact]
    public async Task Memory_and_handles_are_flat_at_the_end()
    {
        using var directory = new TemporaryDirectory();
        var options = new ServerOptions { DataDir = directory.Child("data"), SnapshotCount = 2000 };
        using var server = await ServerProcess.StartAsync(TestServers.Netcd, options);
        List<ProcessResourceUsage> samples = [];
        var clock = Stopwatch.StartNew();
        bool KeepRunning()
        {
            if (server.HasExited || clock.Elapsed >= TimeSpan.FromSeconds(Seconds))
            {
                return false;
            }

            lock (samples)
            {
                if (samples.Count < Samples * (clock.Elapsed / TimeSpan.FromSeconds(Seconds)))
                {
                    samples.Add(ProcessResourceUsage.Of(server.Id)); // Whichever client checks first takes a sample that is due.
                }
            }

            return true;
        }

        var requests = (await Task.WhenAll(
            Enumerable.Range(0, Clients).Select(seed => WorkAsync(options.ClientPort, seed, KeepRunning)))).Sum();

        Assert.False(server.HasExited, server.Log);
        var (second, last) = (samples[(samples.Count / 4)..(samples.Count / 2)], samples[(samples.Count * 3 / 4)..]);
        var (residentThen, residentNow) = (Median(second, sample => sample.ResidentKiB), Median(last, sample => sample.ResidentKiB));
        var (handlesThen, handlesNow) = (Median(second, sample => sample.Handles), Median(last, sample => sample.Handles));
        output.WriteLine(
            $"{Seconds} s, {requests} requests; medians of the second and last quarter: "
            + $"RSS {residentThen} -> {residentNow} KiB, handles {handlesThen} -> {handlesNow}; peak {samples[^1].PeakKiB} KiB");
        Assert.InRange(handlesNow, 0, handlesThen + ToleranceHandles);
        if (Seconds >= 120)
        {
            // A shorter run finishes before the heap size has stabilized.
            Assert.InRange(residentNow, 0, (residentThen * (1 + ToleranceFraction)) + ToleranceKiB);
        }
    }

    private static double Median(List<ProcessResourceUsage> samples, Func<ProcessResourceUsage, long> metric) =>
        samples.Select(metric).Order().ElementAt(samples.Count / 2);

    /// <summary>Writes with and without TTL, reads, lists, deletes, compares and watches. Returns the number of requests.</summary>
    private static async Task<int> WorkAsync(int port, int seed, Func<bool> keepRunning)
    {
        var random = new Random(seed);
        var requests = 0;
        while (keepRunning())
        {
            // Reconnect periodically to expose per-connection leaks.
            using var connection = await RawConnection.OpenAsync(port);
            using var watch = await RawConnection.OpenAsync(port);
            await watch.SendAsync(RawRequest.Get($"/v2/keys/soak?wait=true&recursive=true{(seed % 2 == 0 ? "&stream=true" : "")}").Bytes);
            for (var i = 0; i < 500 && keepRunning(); i++, requests++)
            {
                var response = await connection.ExchangeAsync(Next(random));
                Assert.True(response.Status is 200 or 201 or 404 or 412, $"seed {seed}: {response.Status} {response.Body}");
            }
        }

        return requests;
    }

    private static RawRequest Next(Random random)
    {
        var key = string.Create(CultureInfo.InvariantCulture, $"/v2/keys/soak/{random.Next(20)}/{random.Next(Keys)}");
        var value = new string('v', random.Next(400));
        return random.Next(10) switch
        {
            0 or 1 or 2 => RawRequest.WithForm("PUT", key, "value=" + value),
            3 or 4 => RawRequest.WithForm("PUT", key, $"value={value}&ttl={random.Next(1, 10)}"),
            5 => RawRequest.WithForm("PUT", key, $"value={value}&prevExist=true"),
            6 => RawRequest.Create("DELETE", key, headers: [], body: null),
            7 when random.Next(50) == 0 => RawRequest.Get("/v2/keys/soak?recursive=true"),
            8 => RawRequest.Get(key + "?quorum=true"),
            _ => RawRequest.Get(key),
        };
    }
}
