using System.Diagnostics;
using Netcd.EndToEnd.Tests.Faults;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Alerts;

[Trait("Tier", "Release")]
public sealed class CapacityAlertTests(ITestOutputHelper output) : AlertDrill(output)
{
    [Fact]
    public async Task NetcdAlarmRaised()
    {
        Create(SmallHeaps);
        await StartAsync([$"--quota-backend-bytes={4 << 20}"]);
        await FillAndFixAsync(() => Member.TryPutAsync(LargeValue));

        await Members.RestartWithAsync("--enable-v2", $"--quota-backend-bytes={1024 << 20}");
        await FillAndFixAsync(AddRevisionsAsync); // Now memory is the limit.

        async Task FillAndFixAsync(Func<Task> write)
        {
            await WriteUntilAsync(write, async () => await Member.SumAsync("netcd_mvcc_alarm") > 0);
            await ConfirmWithDoctorAsync("alarm:NOSPACE", "netcd_mvcc_size_in_bytes", "index_memory_limit");
            await FixAsync(RunFixesAsync);
        }
    }

    [Fact]
    public async Task NetcdQuotaAlmostUsed()
    {
        await StartAsync([$"--quota-backend-bytes={8 << 20}"]);
        await WriteUntilAsync(
            () => Member.TryPutAsync(LargeValue), async () => await Member.SumAsync("netcd_mvcc_size_in_bytes") > 0.85 * (8 << 20));
        await ConfirmWithDoctorAsync("/app");
        await FixAsync(RunFixesAsync);
    }

    [Fact]
    public async Task NetcdQuotaFillsSoon()
    {
        await StartAsync([$"--quota-backend-bytes={32 << 20}"]);
        var stopWriter = Repeat(0.4, () => Member.TryPutAsync(LargeValue));
        await ConfirmAsync("/app", "127.0.0.1");
        await FixAsync(stopWriter, RunFixesAsync);
    }

    [Fact]
    public async Task NetcdV3MemoryAlmostUsed()
    {
        Create(SmallHeaps);
        await StartAsync();
        await WriteUntilAsync(AddRevisionsAsync, async () => await IndexShareAsync() > 0.85);
        await ConfirmWithDoctorAsync("index_memory_limit_in_bytes", "keys_total 128$");
        await FixAsync(RunFixesAsync);
    }

    [Fact]
    public async Task NetcdV3MemoryFillsSoon()
    {
        Create(SmallHeaps);
        await StartAsync();
        var clock = Stopwatch.StartNew();
        var stopWriter = Repeat(0.3, async () =>
            await (await IndexShareAsync() < Math.Min(0.9, clock.Elapsed.TotalSeconds / 150) ? AddRevisionsAsync() : Task.CompletedTask));
        await ConfirmAsync("index_memory_limit_in_bytes", "127.0.0.1");
        await FixAsync(stopWriter, RunFixesAsync);
    }

    [Fact]
    public async Task NetcdV2MemoryAlmostUsed()
    {
        Variables["UNUSED"] = "/old";
        Create(SmallHeaps);
        await StartAsync();
        await WriteUntilAsync(
            () => Member.SendAsync(RawRequest.WithForm("POST", "/v2/keys/old", $"value={new string('x', 300_000)}")),
            async () => await Member.SumAsync("netcd_v2_memory_bytes") > 0.85 * await Member.SumAsync("netcd_v2_memory_limit_bytes"));
        await ConfirmWithDoctorAsync("/old");
        await FixAsync(RunFixesAsync);
    }

    private static Task WriteUntilAsync(Func<Task> write, Func<Task<bool>> isFull) => Retry.UntilAsync("the member is full", async () =>
    {
        for (var writes = 0; writes < 50 && !await isFull(); writes++)
        {
            await write();
        }

        return await isFull();
    });

    /// <summary>Long keys fill the index quickly.</summary>
    private Task AddRevisionsAsync()
    {
        var keys = Enumerable.Range(0, 128).Select(static number => V3Gateway.Base64($"/app/{number:D2000}"));
        var puts = keys.Select(static key => $$$"""{"request_put":{"key":"{{{key}}}"}}""");
        return Member.TryCallAsync("kv/txn", $$"""{"success":[{{string.Join(',', puts)}}]}""");
    }

    private async Task<double> IndexShareAsync() =>
        await Member.SumAsync("netcd_mvcc_index_memory_in_bytes") / await Member.SumAsync("netcd_mvcc_index_memory_limit_in_bytes");
}
