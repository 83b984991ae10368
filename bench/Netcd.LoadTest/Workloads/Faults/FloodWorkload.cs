using System.Globalization;
using System.Text.RegularExpressions;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Workloads.V3.Store;

namespace Netcd.LoadTest.Workloads.Faults;

/// <summary>
/// Measures a quiet client alone, and beside a heavy client. That comes from h2load, so that it cannot delay the quiet client.
/// </summary>
/// <remarks>An empty request is a GET of v2. The heavy client finds the given number of keys of 1 KiB.</remarks>
internal sealed partial class FloodWorkload(
    string name, string path, byte[] request, int connectionCount, int concurrency, int keyCount = 0) : BenchWorkload(name)
{
    private const string Put = "/etcdserverpb.KV/Put", Range = "/etcdserverpb.KV/Range", Prefix = "pods";
    private const int ValueBytes = 1024;

    public static IEnumerable<BenchWorkload> Create()
    {
        var key = ProtoField.Bytes(field: 1, StoreClient.Key(Prefix, number: 0));
        yield return new FloodWorkload("floodput", Put, [.. key, .. ProtoField.Bytes(field: 2, new byte[256])], 8, 250);
        yield return new FloodWorkload("floodlargeput", Put, [.. key, .. ProtoField.Bytes(field: 2, new byte[100_000])], 4, 16);
        yield return new FloodWorkload("floodlist", Range, StoreClient.Range(Prefix), 4, 4, keyCount: 50_000);
        yield return new FloodWorkload("floodget", Range, key, 8, 250, keyCount: 125);
        yield return new FloodWorkload("floodsget", Range, [.. key, .. ProtoField.Number(field: 7, 1)], 8, 250, keyCount: 125);
        yield return new FloodWorkload("floodv2get", "/v2/keys/", [], 500, 1);
        yield return new FloodWorkload("floodv2page", $"/v2/keys/{Prefix}?recursive=true", [], 500, 1, keyCount: 50);
        yield return new FloodWorkload("floodv2list", $"/v2/keys/{Prefix}?recursive=true", [], 64, 1, keyCount: 5000);
    }

    public override Measurement Measure(BenchTarget target)
    {
        var (options, body) = (target.Options, StoreClient.Frame(request));
        using var server = target.V3.Start("--quota-backend-bytes", $"{8L << 30}");
        server.WaitUntilWritable();
        var count = Math.Min(keyCount, options.KeyCount);
        using var client = new StoreClient(server.Endpoint);
        client.Fill(Prefix, request is [] ? 0 : count, ValueBytes);
        var errorCount = request is [] && count > 0 ? new V2KeyApi(ValueBytes).Fill(server, Prefix, count).ErrorCount : 0;
        var alone = ProbeClient.PutAndGet(server.Endpoint, options.Duration, options.SharesAddress);

        File.WriteAllBytes($"{server.Folder}/body", body);
        var protocol = request is [] ? "--h1" : $"-d '{server.Folder}/body' -H 'content-type: application/grpc' -H 'te: trailers'";
        var seconds = options.Duration.TotalSeconds + 2;
        var flood = Task.Run(() => BenchBinaries.Shell( // h2load may never end if it has lost connections while it began.
            $"exec timeout -v {seconds + 60} nice '{Installed.Find("h2load")}' -c {connectionCount} -m {concurrency} -D {seconds} "
            + $"{protocol} '{BenchEndPoint.UrlOf(server.Endpoint)}{path}'"));
        Thread.Sleep(TimeSpan.FromSeconds(1));
        var beside = ProbeClient.PutAndGet(server.Endpoint, options.Duration, options.SharesAddress);
        var rate = double.Parse($"0{Rate().Match(flood.Result).Groups[1]}", CultureInfo.InvariantCulture);
        return new Measurement(
            [
                .. alone.Summarize("alone"),
                .. beside.Summarize("beside it"),
                new("p99 over that alone", beside.PercentileMs(percent: 99) / alone.PercentileMs(percent: 99), Better.Lower),
                new("requests/s of the flood", rate, Better.Higher),
            ],
            errorCount + (rate > 0 ? 0 : 1));
    }

    [GeneratedRegex(@"finished in \S+ (\S+) req/s")]
    private static partial Regex Rate();
}
