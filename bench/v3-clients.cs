#:project ../src/Netcd.Client.V3/Netcd.Client.V3.csproj
#:package dotnet-etcd
#:property RestorePackagesWithLockFile=false
#:property PublishAot=false

// Compares the puts and gets of Netcd.Client.V3 and dotnet-etcd at one member, which it starts on an empty directory.
// Arguments: the path of netcd or etcd, the rounds (default 9), and the seconds of one measurement (default 1).

using System.Diagnostics;
using System.Globalization;
using dotnet_etcd;
using Grpc.Core;
using Netcd.Client.V3;

const string Url = "http://127.0.0.1:21579";
const string Key = "/bench/key";

if (args.Length == 0)
{
    Console.Error.WriteLine("usage: dotnet run -c Release bench/v3-clients.cs -- SERVER [ROUNDS [SECONDS]]");
    return 2;
}

var rounds = args.Length > 1 ? int.Parse(args[1], CultureInfo.InvariantCulture) : 9;
var duration = TimeSpan.FromSeconds(args.Length > 2 ? double.Parse(args[2], CultureInfo.InvariantCulture) : 1);
var value = new string('x', 256);
var directory = Directory.CreateTempSubdirectory("v3-clients");
using var server = Process.Start(args[0], [
    "--data-dir", directory.FullName, "--listen-client-urls", Url, "--advertise-client-urls", Url,
    "--listen-peer-urls", "http://127.0.0.1:21580", "--log-level", "error"]);
try
{
    using var ours = new NetcdV3Client($"{Url};RequestTimeout=1m");
    await ours.PutAsync(Key, value);
    using var theirs = new EtcdClient(Url, configureChannelOptions: options => options.Credentials = ChannelCredentials.Insecure);
    (string Name, Func<Task> Ours, Func<Task> Theirs)[] workloads =
    [
        ("get", () => ours.GetStringAsync(Key), () => theirs.GetValAsync(Key)),
        ("put", () => ours.PutAsync(Key, value), () => theirs.PutAsync(Key, value)),
    ];
    foreach (var (_, first, second) in workloads)
    {
        await Task.WhenAll(MeasureAsync(first, callers: 8, 5 * duration), MeasureAsync(second, callers: 8, 5 * duration)); // Warm-up.
    }

    Console.WriteLine("| workload | metric | Netcd.Client.V3 | dotnet-etcd | ratio | range |\n| --- | --- | ---: | ---: | ---: | --- |");
    foreach (var (name, first, second) in workloads)
    {
        foreach (var callers in (int[])[1, 64])
        {
            var results = new List<(Sample Ours, Sample Theirs)>();
            for (var round = 0; round < rounds; round++)
            {
                var early = await MeasureAsync(round % 2 == 0 ? first : second, callers, duration);
                var late = await MeasureAsync(round % 2 == 0 ? second : first, callers, duration);
                results.Add(round % 2 == 0 ? (early, late) : (late, early));
            }

            Print($"{name}{callers}", "requests/s", results, sample => sample.Rate, isMoreBetter: true);
            Print($"{name}{callers}", "client CPU us/request", results, sample => sample.CpuUs, isMoreBetter: false);
            Print($"{name}{callers}", "allocated bytes/request", results, sample => sample.Bytes, isMoreBetter: false);
        }
    }

    return 0;
}
finally
{
    server.Kill();
    await server.WaitForExitAsync();
    directory.Delete(recursive: true);
}

static async Task<Sample> MeasureAsync(Func<Task> request, int callers, TimeSpan duration)
{
    var (count, bytes, cpu, clock) = (0L, GC.GetTotalAllocatedBytes(precise: true), Environment.CpuUsage.TotalTime, Stopwatch.StartNew());
    await Task.WhenAll(Enumerable.Range(0, callers).Select(async _ =>
    {
        while (clock.Elapsed < duration)
        {
            await request();
            Interlocked.Increment(ref count);
        }
    }));
    return new Sample(
        count / clock.Elapsed.TotalSeconds,
        (Environment.CpuUsage.TotalTime - cpu).TotalMicroseconds / count,
        (double)(GC.GetTotalAllocatedBytes(precise: true) - bytes) / count);
}

// Prints the medians of the rounds. A ratio above 1 favours Netcd.Client.V3.
static void Print(string workload, string metric, List<(Sample Ours, Sample Theirs)> results, Func<Sample, double> read, bool isMoreBetter)
{
    double[] ratios = [.. results.Select(pair => Math.Pow(read(pair.Ours) / read(pair.Theirs), isMoreBetter ? 1 : -1))];
    Console.WriteLine(
        $"| {workload} | {metric} | {Median(results.Select(pair => read(pair.Ours))):N0} "
        + $"| {Median(results.Select(pair => read(pair.Theirs))):N0} | {Median(ratios):F2} | {ratios.Min():F2} to {ratios.Max():F2} |");

    double Median(IEnumerable<double> values) => values.Order().ElementAt(results.Count / 2);
}

internal sealed record Sample(double Rate, double CpuUs, double Bytes);
