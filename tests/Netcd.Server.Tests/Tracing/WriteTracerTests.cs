using Netcd.Raft.Log;
using Netcd.Server.Entries;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Server.Time;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Tracing;

/// <summary>Plays the driver for one write, and checks where the log says that its time went.</summary>
public sealed class WriteTracerTests : IDisposable
{
    private const ulong RequestId = 7;
    private const ulong Index = 5;

    private readonly TestClock _time = new(DateTimeOffset.UnixEpoch);
    private readonly LineLogger _log = new();
    private readonly Request _request = new();
    private readonly List<Proposal> _proposals = [new(RequestId, Data: default)];
    private readonly LogWrite _save = Write(number: 1, commit: 0, EntryAt(Index));
    private readonly LogWrite _commit = Write(number: 2, commit: Index);
    private readonly PendingProposals _pending;
    private readonly SlowRequestLog _slow;
    private readonly WriteTracer _tracer;

    public WriteTracerTests()
    {
        var clock = new WaitClock(_time);
        var options = new MemberOptions { Name = "default", DataDirectory = "/data", WarningUnaryDuration = TimeSpan.FromHours(1) };
        _pending = new PendingProposals(_time, TimeSpan.FromSeconds(7), _ => ProposalResult.TimedOut, DedicatedThreads.Instance);
        _slow = new SlowRequestLog(clock, options, _log);
        _tracer = new WriteTracer(_pending, clock, _slow);
    }

    public void Dispose() => _pending.Dispose();

    /// <summary>A number is so many milliseconds. The phases are queue, quorum, disk, apply and response.</summary>
    [Theory]
    [InlineData("1 propose 2 save 300 sync 40 commit 5 apply 6 applied 7 respond 8", "8ms 42ms 305ms 6ms 8ms")]
    [InlineData("propose save 200 commit apply applied", "0s 0s 200ms 0s 0s")] // A quorum has synced it first.
    [InlineData("propose save 1 sync other 500 applied-other commit apply applied", "500ms 0s 1ms 0s 0s")]
    [InlineData("propose save other 500 applied-other sync commit apply applied", "500ms 0s 0s 0s 0s")] // The driver saw the sync late.
    [InlineData("no-leader 900 flow 3 propose save sync commit apply applied", "3ms 900ms 0s 0s 0s")]
    [InlineData("backed-up 900 no-leader 5 backed-up 9 flow propose save sync commit apply applied", "0s 5ms 909ms 0s 0s")]
    [InlineData("propose save 1 sync 400 save 2 sync commit apply applied", "0s 401ms 2ms 0s 0s")] // A new leader has saved it again.
    [InlineData("no-leader 7000", "0s 7s 0s 0s 0s")] // It times out, as do the next two.
    [InlineData("propose save sync 7000", "0s 7s 0s 0s 0s")]
    [InlineData("propose 1000 save 6000", "0s 1s 6s 0s 0s")]
    [InlineData("propose save sync 200 cancel", "0s 200ms 0s 0s 0s")]
    [InlineData("propose save sync commit apply 200 cancel", "0s 0s 0s 200ms 0s")]
    public void The_time_of_a_write_counts_toward_what_it_waited_for(string steps, string expected)
    {
        Run(steps);

        var times = expected.Split(' ');
        Assert.EndsWith(
            $"queue time = {times[0]}, quorum time = {times[1]}, disk time = {times[2]}, apply time = {times[3]}, "
                + $"response time = {times[4]}",
            Assert.Single(_log.Lines),
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_slow_entry_is_logged_without_its_value_if_no_client_waits_here()
    {
        var put = V2CommandCodec.Encode(RunningMember.Put("/k", "secret") with { RequestId = 9 });

        _tracer.OnApplied(EntryAt(Index) with { Data = put }, TimeSpan.FromMilliseconds(100));
        _tracer.OnApplied(EntryAt(Index + 1) with { Data = put }, TimeSpan.FromMilliseconds(101));

        Assert.Equal(
            """request "ID:9 Method:\"PUT\" Path:\"/1/k\" value_size:6 " with result "" took too long (101ms) to execute, apply time = 101ms""",
            Assert.Single(_log.Lines));
    }

    [Fact]
    public void A_flood_of_slow_requests_is_limited_and_counted_and_hides_no_other_kind()
    {
        for (var i = 0; i < SlowRequestLog.LinesMax + 15; i++)
        {
            Run("200 cancel");
        }

        Assert.Equal(SlowRequestLog.LinesMax, _log.Lines.Count);

        Run("propose save sync commit apply 200 applied");
        Run("2000 cancel");
        Assert.Equal(SlowRequestLog.LinesMax + 2, _log.Lines.Count);

        _time.Advance(TimeSpan.FromSeconds(30));
        Run("200 cancel");
        Assert.EndsWith(", skipped = 15", _log.Lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void Timing_a_fast_write_does_not_allocate()
    {
        const int WriteCount = 10_000;
        var writes = Enumerable.Range(1, WriteCount + 1).Select(number => Write(number, (ulong)number, EntryAt((ulong)number))).ToArray();
        _ = _pending.Add(RequestId, completeInline: false, _request);
        Time(writes[0]);
        var before = GC.GetAllocatedBytesForCurrentThread();

        foreach (var write in writes.AsSpan(1))
        {
            Time(write);
        }

        // The smallest object takes 24 bytes. A garbage collection caused by other tests may add a few bytes once.
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, low: 0, high: WriteCount - 1);

        void Time(LogWrite write)
        {
            _slow.Start(_request);
            _request.BeginProposal(RequestId);
            _tracer.Clock.SetBackpressure(RequestPhase.Disk);
            _tracer.Clock.SetBackpressure(cause: null);
            _tracer.OnProposing(_proposals);
            _tracer.OnQueued(write);
            _tracer.OnSynced(write);
            _tracer.StartApply(write.Last.Index, RequestId).Dispose();
            _tracer.OnApplied(write.Entries[0], TimeSpan.Zero);
            _slow.End(_request, _time.GetTimestamp());
        }
    }

    private static Entry EntryAt(ulong index) => new() { Type = EntryType.Normal, Id = new EntryId(Term: 1, index) };

    private static LogWrite Write(long number, ulong commit, params Entry[] entries) => new()
    {
        Number = number,
        Snapshot = null,
        Entries = entries,
        HardState = default(HardState) with { Commit = commit },
        MustSync = entries.Length > 0,
        Last = entries is [.., var last] ? last.Id : default,
    };

    private void Run(string steps)
    {
        _slow.Start(_request);
        _request.BeginProposal(RequestId);
        _ = _pending.Add(RequestId, completeInline: false, _request);
        WriteTracer.ApplyStep applying = default;
        foreach (var step in steps.Split(' '))
        {
            Action act = step switch
            {
                "no-leader" => () => _tracer.Clock.SetBackpressure(RequestPhase.Quorum),
                "backed-up" => () => _tracer.Clock.SetBackpressure(RequestPhase.Disk),
                "flow" => () => _tracer.Clock.SetBackpressure(cause: null),
                "propose" => () => _tracer.OnProposing(_proposals),
                "save" => () => _tracer.OnQueued(_save),
                "sync" => () => _tracer.OnSynced(_save),
                "commit" => () => _tracer.OnQueued(_commit),
                "other" => () => _tracer.Clock.Pause(_time.GetTimestamp()),
                "applied-other" => () => _tracer.Clock.Resume(_time.GetTimestamp()),
                "apply" => () => applying = _tracer.StartApply(Index, RequestId),
                "applied" => Complete,
                "respond" => () => _request.Enter(RequestPhase.Response),
                "cancel" => () => _pending.Abandon(RequestId),
                _ => () => _time.Advance(TimeSpan.FromMilliseconds(int.Parse(step, System.Globalization.CultureInfo.InvariantCulture))),
            };
            act();
        }

        _slow.End(_request, _time.GetTimestamp());
        _pending.Complete(RequestId, ProposalResult.Done);

        void Complete()
        {
            applying.Dispose();
            _pending.Complete(RequestId, ProposalResult.Done);
            _tracer.OnApplied(EntryAt(Index), TimeSpan.FromSeconds(1)); // The client's line is the only one.
        }
    }

    private sealed class Request : TimedRequest
    {
        public override bool IsKeyRequest => true;

        public override RequestSummary Summarize() => new("PUT", "key", "size:1");
    }
}
