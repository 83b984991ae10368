using System.Net;
using Netcd.Mvcc;
using Netcd.Server.Admission;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Proposals;

public sealed class WriteSchedulerTests : IDisposable
{
    private const int PeriodTicks = 10;
    private const int Window = (int)(WriteWindow.FullCost / Requester.RequestCost);

    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch);
    private readonly DriverInbox _inbox = new();
    private readonly RecordingLog _log = new();
    private readonly PendingProposals _pending;
    private readonly ClientTable _clients;
    private readonly WriteScheduler _writes;
    private readonly List<(string Writer, WriteScheduler.Turn Turn)> _submitted = [];

    public WriteSchedulerTests()
    {
        _pending = new PendingProposals(_clock, TimeSpan.FromSeconds(7), static _ => ProposalResult.TimedOut, DedicatedThreads.Instance);
        _clients = new ClientTable(PeriodTicks, DedicatedThreads.Instance, _clock, _log);
        _writes = new WriteScheduler(_inbox, _pending, _clients, PeriodTicks, readSyncTime: static () => TimeSpan.Zero, _clock);
    }

    public void Dispose()
    {
        _pending.Dispose();
        _log.Dispose();
    }

    [Fact]
    public void A_lone_client_is_never_held()
    {
        for (var i = 0; i < 250; i++)
        {
            Enumerable.Range(1, 8).ToList().ForEach(port => Submit("flood", count: 1, port: port));
        }

        Assert.Equal((2000, 0L), (Commit().Count, _writes.QueuedCount));
    }

    [Fact]
    public void A_quiet_client_waits_for_one_window_of_a_flood_and_the_log_names_the_flood()
    {
        Submit("quiet", count: 1);
        Commit();
        Submit("flood", count: 2000);
        Submit("quiet", count: 1);
        _writes.Tick();
        _writes.Tick();

        var first = Commit();

        Assert.Equal((Window + 1, "quiet"), (first.Count, first[^1]));
        Assert.Equal(1, _log.Count("user flood is held back"));
        Assert.Equal(2000 - Window, Enumerable.Range(0, 16).Sum(_ => Commit().Count));
    }

    [Fact]
    public void Clients_share_by_cost_and_not_by_their_writes_in_flight()
    {
        _clients.ReportContention();
        Submit("small", count: 2000);
        Submit("large", count: 40, bytes: 9 * (int)Requester.RequestCost);
        Commit();

        var served = Commit().Concat(Commit()).ToList();

        Assert.InRange(served.Count(static writer => writer == "small") / (double)served.Count(static writer => writer == "large"), 8, 12);
    }

    [Fact]
    public void A_quiet_connection_passes_a_flood_of_its_own_client()
    {
        Submit("kubernetes", count: 2000, port: 1);
        Submit("kubernetes", count: 1, port: 2, writer: "leases");
        Commit();
        Commit();
        Submit("kubernetes", count: 2000, port: 1);
        Submit("kubernetes", count: 1, port: 2, writer: "leases");

        Assert.Equal(Window, Commit().Count);
        Assert.Contains("leases", Commit().Take(2));
    }

    [Fact]
    public void A_flood_yields_to_a_quiet_client_of_another_member()
    {
        Submit("flood", count: 2000);
        Commit();
        _pending.Complete(requestId: ulong.MaxValue, new ProposalResult.V3Applied(new V3Result.Rejected(V3Error.NoSpace)));
        _writes.Tick();
        Submit("flood", count: 2000);

        Assert.Equal(Window, Commit().Count);
    }

    [Fact]
    public void A_flood_yields_to_a_quiet_reader_at_a_follower()
    {
        Submit("flood", count: 2000);
        Commit();
        _writes.OnForeignRead();
        _writes.Tick();
        Submit("flood", count: 2000);

        Assert.Equal(Window, Commit().Count);
    }

    [Fact]
    public void Nothing_is_held_longer_than_a_period_and_an_abandoned_write_is_dropped()
    {
        _clients.ReportContention();
        Submit("flood", count: 1000);
        _submitted[^1].Turn.Dispose();
        for (var i = 0; i < PeriodTicks; i++)
        {
            _clients.ReportContention();
            _writes.Tick();
        }

        Assert.Equal(999, Commit().Count);
    }

    [Fact]
    public void A_large_write_is_not_held_longer_than_a_period_behind_younger_ones()
    {
        _clients.ReportContention();
        Submit("flood", count: Window);
        Submit("large", count: 3, bytes: 1_000_000);
        for (var i = 0; i < PeriodTicks; i++)
        {
            _clients.ReportContention();
            Submit($"small{i}", count: 5);
            _writes.Tick();
        }

        Assert.Equal(3, Commit().Count(static writer => writer == "large"));
    }

    [Theory]
    [InlineData(0.1, Window / 4)]
    [InlineData(2, Window / 2)]
    [InlineData(50, Window)]
    public void The_window_follows_the_time_of_a_commit(double commitMs, int window)
    {
        Submit("quiet", count: 1);
        Commit(TimeSpan.FromMilliseconds(commitMs));
        _writes.Tick();

        Submit("flood", count: 2000);

        Assert.Equal(window, Commit().Count);
    }

    [Fact]
    public void An_urgent_write_is_never_held()
    {
        _clients.ReportContention();
        Submit("flood", count: 1000);
        Submit("flood", count: 1, writer: "revocation", isMetered: false);

        Assert.Contains("revocation", Commit());
    }

    [Fact]
    public void A_flood_of_urgent_writes_takes_turns_and_other_urgent_writes_pass_it()
    {
        _clients.ReportContention();
        Submit("flood", count: 2000, isMetered: false);
        Submit("app", count: 3, isMetered: false);

        var first = Commit();

        Assert.Equal((Window + 3, "app"), (first.Count, first[^1]));
        Submit("flood", count: 1, writer: "again", isMetered: false);
        Assert.Contains("again", Commit());
    }

    [Fact]
    public void The_table_is_bounded_and_forgets_idle_clients()
    {
        for (var i = 0; i < ClientTable.ClientsMax + 5; i++)
        {
            _clients.Identify($"user{i}", certificate: null, remote: null, isMetered: true).Admit("/a/b/c"u8, bytes: 1);
        }

        var busiest = _clients.ReadUsage()[0];
        Assert.Equal((ClientTable.ClientsMax, "other clients", 5L), (_clients.Count, busiest.Name, busiest.Requests));
        Assert.Equal(["/a/b/"], busiest.Prefixes);
        Enumerable.Range(0, 120 * PeriodTicks).ToList().ForEach(_ => _writes.Tick());
        Assert.Equal(0, _clients.Count);
    }

    private void Submit(string user, int count, int port = 1, int bytes = 0, string? writer = null, bool isMetered = true)
    {
        for (var i = 0; i < count; i++)
        {
            var from = _clients.Identify(user, certificate: null, new IPEndPoint(IPAddress.Loopback, port), isMetered);
            _submitted.Add((writer ?? user, _writes.Submit(new Proposal((ulong)_submitted.Count, new byte[bytes]), from)));
        }
    }

    /// <summary>Finishes the writes in the inbox, and returns their writers in order.</summary>
    private List<string> Commit(TimeSpan? took = null)
    {
        _clock.Advance(took ?? WriteWindow.FullCommitTime);
        var batch = _inbox.TakeAll(withProposals: true).Proposals.Commands.ConvertAll(proposal => _submitted[(int)proposal.RequestId]);
        batch.ForEach(static write => write.Turn.Dispose());
        return batch.ConvertAll(static write => write.Writer);
    }
}
