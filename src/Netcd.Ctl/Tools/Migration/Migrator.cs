using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Client.Watching;
using Netcd.Ctl.Output;
using Netcd.Ctl.Output.Progress;

namespace Netcd.Ctl.Tools.Migration;

/// <summary>One attempt at a migration: reads both sides, writes the difference, follows changes and verifies.</summary>
internal sealed class Migrator
{
    private const int QueuedEventsMax = 1000;
    private const int VerifyRounds = 3;

    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMilliseconds(500);

    private readonly NetcdClient _v2;
    private readonly MigrationPlan _plan;
    private readonly Terminal _console;
    private readonly Stopwatch _clock = Stopwatch.StartNew();

    public Migrator(NetcdClient v2, NetcdV3Client v3, MigrationPlan plan, MigrationState state, Terminal console)
    {
        (_v2, _plan, _console) = (v2, plan, console);
        Source = new MigrationSource(v2, plan, () => Now);
        Target = new MigrationTarget(v3, plan, state, () => Now);
    }

    public MigrationSource Source { get; }

    public MigrationTarget Target { get; }

    /// <summary>The time on the clock of the expiries.</summary>
    public TimeSpan Now => _clock.Elapsed;

    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        using var step = _console.Progress.Begin("reading the keys of both APIs");
        await Target.LoadAsync(cancellationToken);
        await Source.ReadAsync(cancellationToken);
    }

    /// <summary>Returns the changes that would make the target equal to the source, in key order.</summary>
    public MigratedKey[] Diff()
    {
        MigratedKey[] wanted = [.. Source.Values.Keys.Order(StringComparer.Ordinal).Select(Source.Find)];
        var extra = Target.Keys.Keys.Except(wanted.Select(key => key.Key)).Where(_plan.Covers);
        return [.. wanted.Where(key => !Target.IsCurrent(key)), .. extra.Select(key => new MigratedKey(key, Value: null, Expiry: null))];
    }

    /// <summary>Writes the difference and shows the progress.</summary>
    /// <returns>The number of changes.</returns>
    public async Task<int> CopyAsync(CancellationToken cancellationToken)
    {
        var changes = Diff();
        using var progress = _console.Progress.Begin("writing", ProgressUnit.Keys, changes.Length);
        await Target.WriteAsync(changes, count =>
        {
            progress.Add(count);
            cancellationToken.ThrowIfCancellationRequested();
        });
        return changes.Length;
    }

    /// <summary>Mirrors changes until the token is canceled.</summary>
    public async Task FollowAsync(CancellationToken stop)
    {
        // The watches queue their work, so that only this method touches the two copies. A full queue stalls them.
        var work = Channel.CreateBounded<Action>(QueuedEventsMax);
        using var watches = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task[] pumps =
        [
            .. _plan.Roots.Select(root => PumpAsync(
                _v2.Keys.WatchAsync(root, new WatchOptions { Recursive = true, AfterIndex = Source.IndexOf(root) }, watches.Token),
                change => Source.Apply(root, change))),
            PumpAsync(Target.Watch(), Target.Check),
            PumpAsync(TicksAsync(watches.Token), _ => { }),
        ];
        try
        {
            for (var refreshedAt = Now; await work.Reader.WaitToReadAsync(stop);)
            {
                for (var count = 0; count < QueuedEventsMax && work.Reader.TryRead(out var item); count++)
                {
                    item();
                }

                if (Now - refreshedAt >= RefreshInterval / 2)
                {
                    await Source.ReadRefreshedAsync(stop);
                    refreshedAt = Now;
                }

                await Target.WriteAsync(Source.TakeChanges().Where(key => !Target.IsCurrent(key)), _ => { });
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The verification catches up with what is still queued.
        }
        finally
        {
            await watches.CancelAsync();
            await Task.WhenAll(pumps);
        }

        async Task PumpAsync<T>(IAsyncEnumerable<T> items, Action<T> handle)
        {
            try
            {
                await foreach (var item in items.WithCancellation(watches.Token))
                {
                    await work.Writer.WriteAsync(() => handle(item), watches.Token);
                }
            }
            catch (Exception failure) // The loop above rethrows it.
            {
                work.Writer.TryComplete(failure);
            }
        }
    }

    /// <summary>Catches up, reads both sides again and compares them. Repeats that a few times while v2 clients write.</summary>
    /// <returns>The keys that differ.</returns>
    public async Task<MigratedKey[]> VerifyAsync()
    {
        await Source.ReadAsync(CancellationToken.None);
        for (var round = 1; ; round++)
        {
            await CopyAsync(CancellationToken.None);
            await Target.ReloadAsync(CancellationToken.None);
            await Source.ReadAsync(CancellationToken.None);
            MigratedKey[] differences = [.. Diff().Where(key => !Target.HasValue(key))];
            if (round == VerifyRounds || differences.All(key => Target.Oversized.Contains(key.Key)))
            {
                return differences;
            }
        }
    }

    private static async IAsyncEnumerable<bool> TicksAsync([EnumeratorCancellation] CancellationToken stop)
    {
        using var timer = new PeriodicTimer(RefreshInterval);
        while (await timer.WaitForNextTickAsync(stop))
        {
            yield return true;
        }
    }
}
