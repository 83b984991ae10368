using Netcd.EndToEnd.Tests.Faults;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Alerts;

[Trait("Tier", "Release")]
public sealed class ClientAlertTests(ITestOutputHelper output) : AlertDrill(output)
{
    private string LimitsFile => $"{Cluster.Folder}/limits";

    [Fact]
    public async Task NetcdManyLeases()
    {
        await StartAsync();
        await RunAsync("""
            printf '\0\0\0\0\3\x08\x90\x1c' >grant    # a gRPC frame with a LeaseGrantRequest for an hour
            h2load --requests=99990 --max-concurrent-streams=500 --data=grant --header='content-type: application/grpc' \
                --header='te: trailers' "$M/etcdserverpb.Lease/LeaseGrant"
            """);
        var stopClient = Repeat(0.2, () => Member.TryCallAsync("lease/grant", """{"TTL":30}"""));
        await ConfirmAsync(@"netcd_mvcc_leases 100\d\d\d", "127.0.0.1");
        await FixAsync(stopClient);
    }

    [Fact]
    public async Task NetcdFailedV3Requests()
    {
        await SetLimitAsync("network 127.0.0.1 requests=1");
        await StartAsync([$"--client-limits-file={LimitsFile}"]);
        Repeat(0.2, () => Member.TryPutAsync());
        await ConfirmAsync("ResourceExhausted", "over_limit_total.* [1-9]");
        await FixAsync(() => SetLimitAsync("network 127.0.0.1 requests=100"));
    }

    [Fact]
    public async Task NetcdSlowV3Requests()
    {
        Create(Three with { HasCuttableLinks = true });
        await StartAsync();
        Cluster.Network!.Latency = TimeSpan.FromMilliseconds(350);
        Repeat(0.3, () => Member.TryPutAsync());
        await ConfirmAsync("handling_seconds_sum.*\"Put\"");
        await FixAsync(() => Cluster.Network.Latency = TimeSpan.Zero);
    }

    [Fact]
    public async Task NetcdSlowWatchers()
    {
        await StartAsync();
        using var client = await Member.Running.ConnectAsync();
        var watch = $$$"""{"create_request":{"key":"{{{V3Gateway.Base64("/app/key")}}}"}}""";
        await client.SendAsync(RawRequest.Create("POST", "/v3/watch", headers: [], watch).Bytes);
        var stopWriter = Repeat(0.2, () => Member.TryPutAsync(new string('x', 300_000)));
        await ConfirmAsync("slow_watcher_total 1", @"ESTAB +\d+ +\d{5}");
        await stopWriter(); // Not earlier: the metric also counts a send that the socket's buffers then absorb.
        await FixAsync(client.Dispose);
    }

    [Fact]
    public async Task NetcdLimitsFileInvalid()
    {
        Variables["LIMITS"] = LimitsFile;
        await SetLimitAsync("user batch requests=200");
        await StartAsync([$"--client-limits-file={LimitsFile}"]);
        await SetLimitAsync("user batch requests=many");
        await ConfirmWithDoctorAsync("line 1|limits:1");
        await FixAsync(() => SetLimitAsync("user batch requests=300"));
    }

    [Fact]
    public async Task NetcdPrefixAlmostFull()
    {
        await SetLimitAsync("prefix /app/ bytes=1MB");
        await StartAsync([$"--client-limits-file={LimitsFile}"]);
        for (var version = 0; version < 9; version++)
        {
            await Retry.UntilAsync("a put", () => Member.TryPutAsync(LargeValue));
        }

        await ConfirmWithDoctorAsync("""history_bytes{prefix="/app/"} 8""", "The largest v3 prefixes: /app/ ");
        await FixAsync(RunFixesAsync);
    }

    private Task SetLimitAsync(string line) => File.WriteAllLinesAsync(LimitsFile, [line]);
}
