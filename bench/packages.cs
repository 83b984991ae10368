#:project ../src/Netcd.Client/Netcd.Client.csproj
#:project ../src/Netcd.Testing/Netcd.Testing.csproj
#:property RestorePackagesWithLockFile=false
#:property PublishAot=false

// Measures the .NET packages (docs/dotnet.md). The first part calls a member in another process, so that only the client's memory is
// counted. The argument is that member's client URL.

using System.Diagnostics;
using Netcd.Client;
using Netcd.Client.Watching;
using Netcd.Testing;

const int Watches = 1000;

using var client = new NetcdClient(new Uri(args is [var url, ..] ? url : "http://127.0.0.1:2379"));
await MeasureAsync("GET", 20_000, () => client.Keys.GetAsync("/figures/key"));
await MeasureAsync("PUT", 5_000, () => client.Keys.SetAsync("/figures/key", "value"));
await WatchAsync();
foreach (var members in (int[])[1, 3, 5, 9])
{
    await StartAsync(members);
}

async Task MeasureAsync(string what, int count, Func<Task> ask)
{
    await client.Keys.SetAsync("/figures/key", "value");
    await RepeatAsync(count / 10, ask);
    var (began, allocated) = (Stopwatch.GetTimestamp(), GC.GetTotalAllocatedBytes(precise: true));
    await RepeatAsync(count, ask);
    var micros = Stopwatch.GetElapsedTime(began).TotalMicroseconds / count;
    Console.WriteLine($"{what}: {micros:0} us, {(GC.GetTotalAllocatedBytes(precise: true) - allocated) / count:#,0} bytes");
}

static async Task RepeatAsync(int count, Func<Task> ask)
{
    for (; count > 0; count--)
    {
        await ask();
    }
}

async Task WatchAsync()
{
    var before = GC.GetTotalMemory(forceFullCollection: true);
    var index = (await client.Keys.SetAsync("/figures/watched", "before")).StoreIndex;
    using var end = new CancellationTokenSource();
    var seen = Enumerable.Range(0, Watches).Select(async _ =>
    {
        await foreach (var change in client.Keys.WatchAsync("/figures/watched", new WatchOptions { AfterIndex = index }, end.Token))
        {
            return;
        }
    }).ToArray();
    while ((await client.Statistics.GetStoreCountersAsync())["watchers"] < Watches)
    {
        await Task.Delay(10);
    }

    var bytes = (GC.GetTotalMemory(forceFullCollection: true) - before) / Watches;
    var began = Stopwatch.GetTimestamp();
    await client.Keys.SetAsync("/figures/watched", "after");
    await Task.WhenAll(seen);
    Console.WriteLine(
        $"{Watches:#,0} watches: {bytes:#,0} bytes each; all have an event after {Stopwatch.GetElapsedTime(began).TotalMilliseconds:0} ms");
}

static async Task StartAsync(int members)
{
    var before = Environment.WorkingSet;
    var began = Stopwatch.GetTimestamp();
    await using var cluster = await NetcdTestCluster.StartAsync(members);
    var ready = Stopwatch.GetElapsedTime(began).TotalMilliseconds;
    await cluster.Client.Keys.SetAsync("/a", "1");
    began = Stopwatch.GetTimestamp();
    await RepeatAsync(200, () => cluster.Client.Keys.SetAsync("/a", "1"));
    var write = Stopwatch.GetElapsedTime(began).TotalMilliseconds / 200;
    Console.WriteLine($"{members} members: ready after {ready:0} ms, {(Environment.WorkingSet - before) / 1e6 / members:0} MB each, a "
        + $"PUT takes {write:0.0} ms");
}
