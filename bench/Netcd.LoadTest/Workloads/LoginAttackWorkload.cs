using System.Diagnostics;
using System.Net;
using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Http;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads;

/// <summary>
/// Measures reads by 16 legitimate clients while 256 attackers guess passwords from 100 addresses, half of them for a nonexistent user.
/// One more legitimate client reads after each change to its user, which misses the password cache.
/// </summary>
internal sealed class LoginAttackWorkload(TimeSpan duration) : BenchWorkload("attack256")
{
    private const int LegitimateClients = 16;
    private const int Attackers = 256;
    private const int AttackingAddresses = 100;
    private const int SingleGuessCount = 10;

    public override Measurement Measure(BenchTarget target)
    {
        using var server = V2AuthSetup.Start(target);
        ClosedLoop.Run(server.Endpoint, LegitimateClients, LegitimateGet, KeySource.EachOnce(LegitimateClients), TimeSpan.MaxValue);
        ColdReads(server, firstChange: 0, TimeSpan.Zero); // Log both users in before the attack, and leave one uncached.
        var rssBefore = server.RssMB;
        var known = GuessMs(server, "user");
        var unknown = GuessMs(server, "nobody");
        var attack = Task.Run(() => ClosedLoop.Run(
            server.Endpoint, Attackers, Guesses(), KeySource.Random(BenchTarget.PreparedKeys), duration,
            localAddress: AttackerAddress));
        var cold = Task.Run(() => ColdReads(server, firstChange: 1, duration));
        var legitimate = ClosedLoop.Run(
            server.Endpoint, LegitimateClients, LegitimateGet, KeySource.Random(BenchTarget.PreparedKeys), duration);
        var rssAfter = server.RssMB;
        attack.Wait();
        cold.Wait();
        return new Measurement(
            [
                new("honest GET/s", legitimate.RequestsPerSecond, Better.Higher),
                new("honest p50 ms", legitimate.Latencies.PercentileMs(percent: 50), Better.Lower),
                new("honest p99 ms", legitimate.Latencies.PercentileMs(percent: 99), Better.Lower),
                new("cold GETs", cold.Result.Latencies.Count, Better.Higher),
                new("cold p50 ms", cold.Result.Latencies.PercentileMs(percent: 50), Better.Lower),
                new("cold p99 ms", cold.Result.Latencies.PercentileMs(percent: 99), Better.Lower),
                new("guesses/s", attack.Result.RequestsPerSecond, Better.Lower),
                new("lone guess p50 ms, known user", known, Better.Higher),
                new("lone guess p50 ms, unknown user", unknown, Better.Higher),
                new("RSS MB", rssAfter, Better.Lower),
                new("RSS MB of the attack", rssAfter - rssBefore, Better.Lower),
            ],
            legitimate.ErrorCount + cold.Result.ErrorCount);
    }

    /// <summary>Times a user's GET and then modifies the user. Runs at least once, and repeats until the duration has elapsed.</summary>
    private static (Latencies Latencies, long ErrorCount) ColdReads(
        BenchServer server, int firstChange, TimeSpan duration)
    {
        using var root = new BlockingHttpClient(server.Endpoint);
        using var client = new BlockingHttpClient(server.Endpoint);
        var get = V2RequestTemplate.Get(BenchTarget.Prefix, query: "").WithBasicAuth(V2AuthSetup.ChangingUser);
        var latencies = new Latencies();
        var errorCount = 0L;
        var start = Stopwatch.GetTimestamp();
        var change = firstChange;
        do
        {
            var sent = Stopwatch.GetTimestamp();
            errorCount += client.Send(get.For(change)) / 100 == 2 ? 0 : 1;
            latencies.Add(Stopwatch.GetTimestamp() - sent);
            errorCount += root.Send(V2AuthSetup.ToggleRole(change++)) / 100 == 2 ? 0 : 1;
        }
        while (Stopwatch.GetElapsedTime(start) < duration);

        return (latencies, errorCount);
    }

    private static IPAddress AttackerAddress(int number) =>
        new([127, 0, 0, (byte)(2 + (number % AttackingAddresses))]);

    /// <summary>Returns the median latency of a wrong password on an idle server.</summary>
    private static double GuessMs(BenchServer server, string name) => ClosedLoop.Run(
        server.Endpoint, clientCount: 1, () => Guess(name, number: 0), KeySource.EachOnce(SingleGuessCount), TimeSpan.MaxValue)
        .Latencies.PercentileMs(percent: 50);

    /// <summary>Gives each attacker a different password, so that they cannot share a verification.</summary>
    private static Func<V2RequestTemplate> Guesses()
    {
        var number = 0;
        return () => Guess(++number % 2 == 0 ? "user" : "nobody", number);
    }

    private static V2RequestTemplate Guess(string name, int number) =>
        V2RequestTemplate.Get(BenchTarget.Prefix, query: "").WithBasicAuth($"{name}:guess {number}");

    private static V2RequestTemplate LegitimateGet() =>
        V2RequestTemplate.Get(BenchTarget.Prefix, query: "").WithBasicAuth(V2AuthSetup.User);
}
