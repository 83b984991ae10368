using System.Net;
using Netcd.Server.Admission;
using Netcd.Server.Tests.Scheduling;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Proposals;

public sealed class ReadSchedulerTests : IDisposable
{
    private const int PeriodTicks = 10;
    private const int Unqueued = (int)(ReadScheduler.UnqueuedCostMax / Requester.RequestCost);
    private const int Round = (int)(ReadScheduler.RoundCost / Requester.RequestCost);

    private readonly RecordingLog _log = new();
    private readonly ManualThreads _pool = new();
    private readonly ClientTable _clients;
    private readonly List<string> _served = [];

    public ReadSchedulerTests() => _clients = new ClientTable(PeriodTicks, _pool, new TestClock(DateTimeOffset.UnixEpoch), _log);

    public void Dispose() => _log.Dispose();

    [Fact]
    public void A_lone_client_is_never_held()
    {
        Read("flood", count: 2000);

        Assert.Equal((2000, false), (_served.Count, _pool.RunNext()));
    }

    [Fact]
    public void A_quiet_client_passes_a_flood_which_is_named_and_served_in_rounds()
    {
        Read("quiet", count: 1);
        Read("flood", count: 2000);
        Read("quiet", count: 1);
        Assert.Equal((Unqueued + 2, "quiet"), (_served.Count, _served[^1]));
        _clients.Tick();
        Assert.Equal(1, _log.Count("user flood is held back"));

        _pool.RunNext();
        Assert.Equal(Unqueued + 2 + Round, _served.Count);

        _pool.RunAll();
        Assert.Equal(2002, _served.Count);
    }

    [Fact]
    public void A_large_chunk_waits_for_no_more_than_its_own_cost_in_small_reads()
    {
        const int ChunkBytes = 256 * 1024;
        _clients.ReportContention();
        Read("heavy", count: 2 * Unqueued);
        Assert.True(Identify("lists", port: 1).WaitForChunkTurnAsync(ChunkBytes).IsCompleted);
        var chunk = Identify("lists", port: 1).WaitForChunkTurnAsync(ChunkBytes);
        Assert.False(chunk.IsCompleted);

        for (var round = 0; round <= ChunkBytes / ReadScheduler.RoundCost; round++)
        {
            Read("heavy", count: Round);
            _pool.RunNext();
        }

        Assert.True(chunk.IsCompleted);
    }

    [Fact]
    public void A_client_that_the_pool_keeps_up_with_is_not_held()
    {
        _clients.ReportContention();
        for (var i = 1; i <= 20; i++)
        {
            Read("busy", count: Unqueued);
            Assert.Equal(i * Unqueued, _served.Count);
            _pool.RunAll();
        }
    }

    [Fact]
    public void Clients_share_by_the_size_of_their_responses()
    {
        Identify("large", port: 1).CountResponse(9 * Requester.RequestCost);
        Read("small", count: 2000);
        Read("large", count: 2000);
        _served.Clear();

        while (_served.Count < 500 && _pool.RunNext())
        {
        }

        Assert.InRange(_served.Count(static user => user == "small") / (double)_served.Count(static user => user == "large"), 8, 12);
    }

    [Fact]
    public void The_chunks_of_large_responses_run_one_in_each_round()
    {
        _clients.ReportContention();
        var chunks = new List<Task>();
        chunks.AddRange(Enumerable.Range(0, 16).Select(_ => Identify("lists", port: 1).WaitForChunkTurnAsync(256 * 1024)));
        Assert.Equal(1, chunks.Count(static chunk => chunk.IsCompleted));

        _pool.RunNext();
        Assert.Equal(2, chunks.Count(static chunk => chunk.IsCompleted));

        _pool.RunAll();
        Assert.All(chunks, static chunk => Assert.True(chunk.IsCompleted));
    }

    [Fact]
    public void A_quiet_connection_passes_a_flood_of_its_own_client()
    {
        Read("kubernetes", count: Contention.HeavyRequestsMin);
        Read("kubernetes", count: 1, port: 2);
        Tick(PeriodTicks);
        Read("kubernetes", count: 2000);
        _served.Clear();

        Read("kubernetes", count: 1, port: 2, reader: "leases");
        _pool.RunNext();

        Assert.Contains("leases", _served.Take(2));
    }

    [Fact]
    public void A_get_passes_the_lists_on_other_connections_of_its_client()
    {
        _clients.ReportContention();
        var listers = Enumerable.Range(2, 2000).Select(port => Identify("app", port) with { IsList = true }).ToList();
        listers[0].CountResponse(bytes: 200_000);
        var lists = listers.ConvertAll(static lister => lister.WaitForReadTurnAsync());

        Read("app", count: 1);
        _pool.RunNext();

        Assert.Equal(["app"], _served);
        Assert.False(lists[100].IsCompleted);
    }

    [Fact]
    public void Equally_busy_connections_of_one_client_do_not_compete()
    {
        Read("bulk", count: 2000);
        Read("bulk", count: 1500, port: 2);
        Tick(PeriodTicks);

        Assert.False(_clients.Contention.IsActive);
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(Contention.RecurrencePeriodsMax + 1, false)]
    public void A_sign_of_contention_that_recurs_is_expected_again(int periods, bool isExpected)
    {
        _clients.ReportContention();
        Tick(periods * PeriodTicks);
        Assert.False(_clients.Contention.IsActive);

        _clients.ReportContention();
        Tick(periods * PeriodTicks);
        Assert.Equal(isExpected, _clients.Contention.IsActive);

        Tick(PeriodTicks);
        Assert.False(_clients.Contention.IsActive);
    }

    private void Tick(int count) => Enumerable.Range(0, count).ToList().ForEach(_ => _clients.Tick());

    private Requester Identify(string user, int port) =>
        _clients.Identify(user, certificate: null, new IPEndPoint(IPAddress.Loopback, port), isMetered: true);

    private void Read(string user, int count, int port = 1, string? reader = null)
    {
        _pool.Enter(() => Enumerable.Range(0, count).ToList().ForEach(number => _ = ReadAsync()));

        async Task ReadAsync()
        {
            await Identify(user, port).WaitForReadTurnAsync();
            _served.Add(reader ?? user);
        }
    }
}
