using Netcd.Client.Keeping;
using Netcd.Client.Keys;
using Netcd.Client.Watching;
using Netcd.SharedSource;

namespace Netcd.Client.Services;

/// <summary>
/// Publishes this process's address for as long as it runs, as a key with a TTL. Refreshes do not notify watchers of the directory.
/// </summary>
/// <remarks>
/// Other processes read the directory, or follow it with <see cref="Contents.DirectoryContent.WatchAsync"/>. If the key is lost in an
/// outage, it is written again. A later registration of the same key takes it over, and the earlier one returns when that one is gone.
/// </remarks>
public sealed class ServiceRegistration : IAsyncDisposable
{
    /// <summary>The default TTL: how long the key may go without a refresh before it expires.</summary>
    public static readonly TimeSpan DefaultTimeToLive = TimeSpan.FromSeconds(15);

    private readonly NetcdClient _client;
    private readonly TimeSpan _timeToLive;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _running;

    private ServiceRegistration(NetcdClient client, KeepAliveKey kept, string address, TimeSpan timeToLive)
    {
        (_client, Key, Address, _timeToLive) = (client, kept.Key, address, timeToLive);
        _running = RunAsync(kept, _stopping.Token);
    }

    /// <summary>The full path of the key.</summary>
    public string Key { get; }

    /// <summary>The registered address.</summary>
    public string Address { get; }

    /// <summary>Registers this process. Dispose of the result when it stops serving.</summary>
    /// <param name="client">The client of the cluster.</param>
    /// <param name="key">A key unique to this process in its service's directory, such as <c>/services/mail/host-1</c>.</param>
    /// <param name="address">The address of this process; must not be empty.</param>
    /// <param name="timeToLive">How long the key may go without a refresh before it expires, at least 1 s; null for the default.</param>
    /// <param name="cancellationToken">Cancels the attempt. The key may still appear until its TTL expires.</param>
    /// <exception cref="NetcdException">The cluster rejected the request or did not respond.</exception>
    public static async Task<ServiceRegistration> StartAsync(
        NetcdClient client, string key, string address, TimeSpan? timeToLive = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentException.ThrowIfNullOrEmpty(key);
        ArgumentException.ThrowIfNullOrEmpty(address);
        var time = TtlValidator.Validate(timeToLive ?? DefaultTimeToLive);
        var kept = await WriteAsync(client, key, address, new WriteOptions { TimeToLive = time }, time, cancellationToken).ConfigureAwait(
            false);
        return new ServiceRegistration(client, kept, address, time);
    }

    /// <summary>Deletes the key, so that clients stop connecting to this process.</summary>
    public async ValueTask DisposeAsync()
    {
        _stopping.Cancel();
        await _running.ConfigureAwait(false);
        _stopping.Dispose();
    }

    private static async Task<KeepAliveKey> WriteAsync(
        NetcdClient client, string key, string address, WriteOptions options, TimeSpan timeToLive, CancellationToken cancellationToken)
    {
        var sentAt = DualTimestamp.Now(client.Time);
        var written = await client.Keys.SetAsync(key, address, options, cancellationToken).ConfigureAwait(false);
        return new KeepAliveKey(client, written.Node, address, timeToLive, sentAt);
    }

    private async Task RunAsync(KeepAliveKey kept, CancellationToken stopping)
    {
        while (true)
        {
            using (var linked = CancellationTokenSource.CreateLinkedTokenSource(kept.Lost, stopping))
            {
                await ClockDelay.WaitAsync(Timeout.InfiniteTimeSpan, _client.Time, linked.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            await kept.DisposeAsync().ConfigureAwait(false);
            if (await ReregisterAsync(stopping).ConfigureAwait(false) is not { } next)
            {
                return;
            }

            kept = next;
        }
    }

    /// <summary>Retries until the key is registered again. Returns null if this registration or its client is disposed.</summary>
    private async Task<KeepAliveKey?> ReregisterAsync(CancellationToken stopping)
    {
        var backOff = new ExponentialBackOff(_client.Time, _client.LongestBackOff);
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                return await ReclaimAsync(stopping).ConfigureAwait(false);
            }
            catch (NetcdException)
            {
                // The cluster is unreachable, or another registration has the key for now. Keep retrying: only the caller can decide
                // when to stop.
                await backOff.WaitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (OperationCanceledException)
            {
            }
            catch (ObjectDisposedException)
            {
                return null; // The client was disposed first.
            }
        }

        return null;
    }

    /// <summary>
    /// Refreshes the key if it still exists, as after a process pause, so that watchers notice nothing. Otherwise creates it.
    /// </summary>
    private async Task<KeepAliveKey> ReclaimAsync(CancellationToken stopping)
    {
        var sentAt = DualTimestamp.Now(_client.Time);
        try
        {
            var ifOwned = new WriteOptions { PreviousValue = Address, IsHarmlessIfLate = true };
            var refreshed = await _client.Keys.RefreshAsync(Key, _timeToLive, ifOwned, stopping).ConfigureAwait(false);
            return new KeepAliveKey(_client, refreshed.Node, Address, _timeToLive, sentAt);
        }
        catch (NetcdException error) when (error.ErrorCode == NetcdErrorCode.KeyNotFound)
        {
            var ifAbsent = new WriteOptions { TimeToLive = _timeToLive, PreviousExists = false };
            return await WriteAsync(_client, Key, Address, ifAbsent, _timeToLive, stopping).ConfigureAwait(false);
        }
    }
}
