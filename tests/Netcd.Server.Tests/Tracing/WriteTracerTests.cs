using Netcd.Raft.Log;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;

namespace Netcd.Server.Tests.Tracing;

public sealed class WriteTracerTests : IDisposable
{
    private const int WriteCount = 10_000;

    private readonly LogWrite _write = new()
    {
        Number = 1,
        Snapshot = null,
        Entries = [new Entry { Type = EntryType.Normal, Id = new EntryId(Term: 1, Index: 1) }],
        HardState = default,
        MustSync = true,
        Last = new EntryId(Term: 1, Index: 1),
    };

    private readonly PendingProposals _pending = new(TimeProvider.System, TimeSpan.FromSeconds(7), _ => ProposalResult.TimedOut);
    private readonly WriteTracer _tracer;

    public WriteTracerTests() => _tracer = new WriteTracer(_pending);

    public void Dispose() => _pending.Dispose();

    [Fact]
    public void An_untraced_write_does_not_allocate()
    {
        Write();
        var before = GC.GetAllocatedBytesForCurrentThread();

        for (var i = 0; i < WriteCount; i++)
        {
            Write();
        }

        // The smallest object takes 24 bytes. A garbage collection caused by other tests may add a few bytes once.
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, low: 0, high: WriteCount - 1);
    }

    /// <summary>Makes all tracing calls of the write path.</summary>
    private void Write()
    {
        using var proposal = ServerActivitySource.Source.StartActivity("propose");
        _tracer.OnQueued(_write);
        _tracer.OnSynced(_write);
        using var step = _tracer.StartApply(index: 1, requestId: 1);
    }
}
