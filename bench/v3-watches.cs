#:project ../src/Netcd.Client.V3/Netcd.Client.V3.csproj
#:package dotnet-etcd
#:property RestorePackagesWithLockFile=false
#:property PublishAot=false

// Compares what idle watches cost with Netcd.Client.V3 and with dotnet-etcd, in the client and in the member. Each measurement has a
// client process and a member of its own. Arguments: the path of netcd or etcd, the watches (default 5000), and the idle seconds (60).

using System.Diagnostics;
using System.Globalization;
using dotnet_etcd;
using Grpc.Core;
using Netcd.Client.V3;

const string Url = "http://127.0.0.1:21579";
const string Child = "--client";

if (args.Length == 0)
{
    Console.Error.WriteLine("usage: dotnet run -c Release bench/v3-watches.cs -- SERVER [WATCHES [SECONDS]]");
    return 2;
}

if (args[0] == Child)
{
    Console.WriteLine(string.Join(' ', await MeasureAsync(args[1], args[2], ParseCount(args[3]), ParseCount(args[4]))));
    return 0;
}

string[] sizes = [args.ElementAtOrDefault(1) ?? "5000", args.ElementAtOrDefault(2) ?? "60"];
string[] clients = ["Netcd.Client.V3", "without health checks", "dotnet-etcd"];
string[] metrics = ["client heap, MB", "client resident, MB", "member resident, MB", "client CPU, ms/s", "member CPU, ms/s"];
var results = new List<double[]>();
foreach (var client in clients)
{
    using var child = Process.Start(new ProcessStartInfo(Environment.ProcessPath!, [Child, client, args[0], .. sizes])
    {
        RedirectStandardOutput = true,
        Environment = { ["DOTNET_TieredCompilation"] = "0" }, // Or compiling again in the background would be most of the idle CPU time.
    })!;
    var output = await child.StandardOutput.ReadToEndAsync();
    results.Add([.. output.Split(' ').Select(text => double.Parse(text, CultureInfo.InvariantCulture))]);
}

Console.WriteLine($"| {sizes[0]} idle watches | {string.Join(" | ", clients)} |\n| --- | ---: | ---: | ---: |");
foreach (var (row, metric) in metrics.Index())
{
    Console.WriteLine($"| {metric} | {string.Join(" | ", results.Select(result => $"{result[row]:F1}"))} |");
}

return 0;

static int ParseCount(string text) => int.Parse(text, CultureInfo.InvariantCulture);

// Watches start a hundred at a time. Memory is the growth since the first hundred, which load the code. CPU is that of the whole process.
static async Task<double[]> MeasureAsync(string client, string program, int count, int seconds)
{
    const int Batch = 100;
    var directory = Directory.CreateTempSubdirectory("v3-watches");
    using var server = Process.Start(program, [
        "--data-dir", directory.FullName, "--listen-client-urls", Url, "--advertise-client-urls", Url,
        "--listen-peer-urls", "http://127.0.0.1:21580", "--log-level", "error"]);
    try
    {
        var options = NetcdV3ClientOptions.Parse($"{Url};RequestTimeout=1m");
        using var ours =
            new NetcdV3Client(client == "Netcd.Client.V3" ? options : options with { HealthCheckInterval = Timeout.InfiniteTimeSpan });
        await ours.PutAsync("/ready", "");
        using var theirs = new EtcdClient(Url, configureChannelOptions: channel => channel.Credentials = ChannelCredentials.Insecure);
        var (created, changed) = (0, 0);
        await StartAsync(0, Batch);
        var before = ReadMemory();
        for (var started = 0; started < count; started += Batch)
        {
            await StartAsync(Batch + started, Math.Min(Batch, count - started));
        }

        await Task.Delay(TimeSpan.FromSeconds(12)); // All periodic work has run, and is compiled.
        var (ownCpu, memberCpu, clock) = (Environment.CpuUsage.TotalTime, server.TotalProcessorTime, Stopwatch.StartNew());
        await Task.Delay(TimeSpan.FromSeconds(seconds));
        server.Refresh();
        TimeSpan[] cpu = [Environment.CpuUsage.TotalTime - ownCpu, server.TotalProcessorTime - memberCpu];
        double[] result =
        [
            .. ReadMemory().Zip(before, (now, then) => (now - then) / 1e6),
            .. cpu.Select(time => time.TotalMilliseconds / clock.Elapsed.TotalSeconds),
        ];

        // The watches are real: the last one gets its event.
        await ours.PutAsync($"/watched/{Batch + count - 1}", "");
        await UntilAsync(() => Volatile.Read(ref changed) == 1);
        return result;

        async Task StartAsync(int from, int more)
        {
            foreach (var key in Enumerable.Range(from, more).Select(number => $"/watched/{number}"))
            {
                var watching = client == "dotnet-etcd"
                    ? theirs.WatchAsync(key, (Etcdserverpb.WatchResponse response) => Count(response.Events.Count))
                    : WatchAsync(key);
                await (client == "dotnet-etcd" ? watching : Task.CompletedTask);
            }

            await UntilAsync(() => Volatile.Read(ref created) >= from + more);
        }

        async Task WatchAsync(string key)
        {
            await foreach (var batch in ours.WatchAsync(key))
            {
                Count(batch.Changes.Count);
            }
        }

        void Count(int events) => Interlocked.Increment(ref events == 0 ? ref created : ref changed);

        long[] ReadMemory()
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            server.Refresh();
            return [GC.GetTotalMemory(forceFullCollection: true), Environment.WorkingSet, server.WorkingSet64];
        }
    }
    finally
    {
        server.Kill();
        await server.WaitForExitAsync();
        directory.Delete(recursive: true);
    }
}

static async Task UntilAsync(Func<bool> condition)
{
    using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(2));
    while (!condition())
    {
        await Task.Delay(TimeSpan.FromMilliseconds(10), deadline.Token);
    }
}
