using System.Diagnostics;
using System.Globalization;
using Netcd.EndToEnd.Tests.Chaos.Load.V3;
using Netcd.TestKit;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;
using Xunit.Abstractions;

namespace Netcd.EndToEnd.Tests.Faults;

/// <summary>Runs a long load of both APIs, with snapshots, watches and expiry. Memory and handles must be flat at the end.</summary>
[Trait("Runs", "Release")]
public sealed class SoakTests(ITestOutputHelper output)
{
    private const int Clients = 8;
    private const int Keys = 5000;
    private const int Samples = 200;
    private const double ToleranceFraction = 0.10;
    private const int ToleranceKiB = 16 * 1024; // The runtime's heap fluctuates by a few MB.
    private const int ToleranceHandles = 20;

    /// <summary>NETCD_SOAK_SECONDS, or 20 minutes in the long run. The heap size takes two minutes to stabilize.</summary>
    private static int Seconds =>
        int.TryParse(Environment.GetEnvironmentVariable("NETCD_SOAK_SECONDS"), CultureInfo.InvariantCulture, out var seconds)
            ? seconds
            : LongRun.Choose(inCi: 180, inLongRun: 1200);

    [Fact]
    public async Task Memory_and_handles_are_flat_at_the_end()
    {
        using var directory = new TemporaryDirectory();
        var options = new ServerOptions
        {
            DataDir = directory.Child("data"),
            SnapshotCount = 2000,
            Extra = ["--auto-compaction-retention", "2s"],
        };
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
        Assert.InRange(residentNow, 0, (residentThen * (1 + ToleranceFraction)) + ToleranceKiB);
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
            var isV3 = seed >= Clients / 2;
            var v2Watch = RawRequest.Get($"/v2/keys/soak?wait=true&recursive=true{(seed % 2 == 0 ? "&stream=true" : "")}");
            await watch.SendAsync((isV3 ? V3Json.WatchAll(fromRevision: 0) : v2Watch).Bytes);
            for (var i = 0; i < 500 && keepRunning(); i++, requests++)
            {
                var response = await connection.ExchangeAsync(isV3 ? NextV3(random, seed, requests) : NextV2(random));
                Assert.True(response.Status is 200 or 201 or 404 or 412, $"seed {seed}: {response.Status} {response.Body}");
            }
        }

        return requests;
    }

    /// <summary>Each hundredth request grants the lease of the following ones, and lets it expire.</summary>
    private static RawRequest NextV3(Random random, int client, int number)
    {
        var lease = ((number / 100L) * Clients) + client;
        var key = string.Create(CultureInfo.InvariantCulture, $"{V3ChaosKeys.Prefix}/{random.Next(Keys)}");
        var value = new string('v', random.Next(400));
        return random.Next(10) switch
        {
            _ when number % 100 == 0 => V3Json.Request("lease/grant", new() { ["ID"] = lease, ["TTL"] = random.Next(2, 10) }),
            0 or 1 or 2 => V3Json.Request("kv/put", V3Json.Put(key, value, lease: 0)),
            3 or 4 => V3Json.Request("kv/put", V3Json.Put(key, value, lease)),
            5 => V3Json.Request("lease/keepalive", new() { ["ID"] = lease }),
            6 => V3Json.Request("kv/deleterange", V3Json.Key(key)),
            7 when random.Next(50) == 0 => V3Json.ReadAll(),
            _ => V3Json.Request("kv/range", V3Json.Key(key)),
        };
    }

    private static RawRequest NextV2(Random random)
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
