using System.Diagnostics;
using Netcd.FaultTest.Clients;

namespace Netcd.FaultTest;

/// <summary>Runs the client of one cell until it is disposed, and holds what that has seen.</summary>
internal sealed class ClientRun : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly ClientLog _log = new();
    private readonly DateTime _startedAt = DateTime.UtcNow;
    private readonly Observer.Change _before;
    private readonly TcpRelay? _balancer;
    private readonly Task _running;

    /// <param name="cell">The client.</param>
    /// <param name="target">The members, the failing one first.</param>
    /// <param name="before">A watch begins after this change.</param>
    public ClientRun(Cell cell, Target target, Observer.Change before)
    {
        (Cell, _before) = (cell, before);
        HasFaultBegun = cell.Start == Start.New;
        var turn = cell.Start == Start.New ? -1 : 0;
        _balancer = cell.Addresses == Addresses.One
            ? new TcpRelay(() => target.Ports[HasFaultBegun ? Interlocked.Increment(ref turn) % target.Ports.Count : 0])
            : null;
        var own = _balancer is null ? target : target with { Ports = [_balancer.Port] };
        var job = new Job(cell.Work, cell.Key, before.Revision + 1, _log);
        _running = Task.Run(() => cell.Library switch
        {
            Library.Netcd => job.RunAsync(new NetcdPackages(own), _stop.Token),
            Library.DotnetEtcd => job.RunAsync(new DotnetEtcdClient(own), _stop.Token),
            Library.Go => GoClient.RunAsync(own, job, _stop.Token),
            _ => throw new UnreachableException($"{cell.Library} is no library."),
        });
    }

    public Cell Cell { get; }

    /// <summary>Until then, a balancer uses only the failing member. Then it goes round; a new client begins at that member.</summary>
    public bool HasFaultBegun { get; set; }

    public bool HasWorked => !_log.Values.IsEmpty || _log.Calls.Any(static call => call.Done is not null);

    public bool HasLostLock => _log.HasLostLock;

    public string LastError => _running.Exception?.ToString() ?? _log.LastError;

    /// <summary>Includes the login, which Go's client makes before its first call.</summary>
    private Observation FirstSuccess => new(_startedAt, _log.Calls.Min(static call => call.Done));

    /// <summary>Returns its calls, or when it saw each change. A later value of a setting stands for the earlier ones.</summary>
    public IEnumerable<Observation> ObservationsOf(IReadOnlyList<Observer.Change> changes) => Cell.Work switch
    {
        Work.Watch or Work.Settings =>
            from change in changes
            where change.Value > _before.Value
            select new Observation(
                change.At, _log.Values.Where(seen => seen.Value >= change.Value).Min(static seen => (DateTime?)seen.At)),
        Work.Lock => [FirstSuccess],
        _ => [FirstSuccess, .. _log.Calls],
    };

    public int CountLostEvents(IReadOnlyList<Observer.Change> changes)
    {
        var seen = _log.Values.Select(static seen => seen.Value).ToHashSet();
        var last = seen.DefaultIfEmpty().Max();
        return Cell.Work == Work.Watch
            ? changes.Count(change => change.Value > _before.Value && change.Value < last && !seen.Contains(change.Value))
            : 0;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _balancer?.Dispose();
        _stop.Dispose();
    }
}
