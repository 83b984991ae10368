using Netcd.Client.Keeping;
using Netcd.Client.Keys;
using Netcd.Client.Watching;

namespace Netcd.Client.Services;

/// <summary>
/// Tells others where this process is reached, as long as it runs: a key with a time to live that is refreshed without waking
/// those who watch the directory.
/// </summary>
/// <remarks>
/// Others read the directory, or follow it with <see cref="Contents.DirectoryContent.WatchAsync"/>. If the key was lost in an
/// outage it is written again. A later registration under the same name has it; the earlier one comes back when that has ended.
/// </remarks>
public sealed class ServiceRegistration : IAsyncDisposable
{
    /// <summary>After which time without a sign of life the key disappears, unless it is said otherwise.</summary>
    public static readonly TimeSpan DefaultTimeToLive = TimeSpan.FromSeconds(15);

    private readonly NetcdClient _client;
    private readonly TimeSpan _timeToLive;
    private readonly CancellationTokenSource _ending = new();
    private readonly Task _running;

    private ServiceRegistration(NetcdClient client, KeptKey kept, string address, TimeSpan timeToLive)
    {
        (_client, Key, Address, _timeToLive) = (client, kept.Key, address, timeToLive);
        _running = RunAsync(kept, _ending.Token);
    }

    /// <summary>The whole path of the key.</summary>
    public string Key { get; }

    /// <summary>The address that the instance has registered.</summary>
    public string Address { get; }

    /// <summary>Registers this process. Dispose of the result when it no longer serves.</summary>
    /// <param name="client">Of the cluster that is told.</param>
    /// <param name="key">A key for this process alone in the directory of its service, such as <c>/services/mail/host-1</c>.</param>
    /// <param name="address">Where it is reached; not empty.</param>
    /// <param name="timeToLive">After which silence the key disappears, at least 1 s; null for the default.</param>
    /// <param name="cancellationToken">Ends the attempt; the key may still appear for its time to live.</param>
    /// <exception cref="NetcdException">The cluster refuses or does not answer.</exception>
    public static async Task<ServiceRegistration> StartAsync(
        NetcdClient client, string key, string address, TimeSpan? timeToLive = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentException.ThrowIfNullOrEmpty(key);
        ArgumentException.ThrowIfNullOrEmpty(address);
        var time = TimeToLive.Checked(timeToLive ?? DefaultTimeToLive);
        var kept = await WriteAsync(client, key, address, new WriteOptions { TimeToLive = time }, time, cancellationToken).ConfigureAwait(false);
        return new ServiceRegistration(client, kept, address, time);
    }

    /// <summary>Takes the key away, so that nobody comes any more.</summary>
    public async ValueTask DisposeAsync()
    {
        _ending.Cancel();
        await _running.ConfigureAwait(false);
        _ending.Dispose();
    }

    private static async Task<KeptKey> WriteAsync(
        NetcdClient client, string key, string address, WriteOptions options, TimeSpan timeToLive, CancellationToken cancellationToken)
    {
        var sentAt = Moment.Now(client.Time);
        var written = await client.Keys.SetAsync(key, address, options, cancellationToken).ConfigureAwait(false);
        return new KeptKey(client, written.Node, address, timeToLive, sentAt);
    }

    private async Task RunAsync(KeptKey kept, CancellationToken ending)
    {
        while (true)
        {
            using (var either = CancellationTokenSource.CreateLinkedTokenSource(kept.Lost, ending))
            {
                await Pause.WaitAsync(Timeout.InfiniteTimeSpan, _client.Time, either.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            await kept.DisposeAsync().ConfigureAwait(false);
            if (await WriteAgainAsync(ending).ConfigureAwait(false) is not { } next)
            {
                return;
            }

            kept = next;
        }
    }

    /// <summary>Null at the end of this registration or of its client.</summary>
    private async Task<KeptKey?> WriteAgainAsync(CancellationToken ending)
    {
        var backOff = new BackOff(_client.Time, _client.LongestBackOff);
        while (!ending.IsCancellationRequested)
        {
            try
            {
                return await TakeBackAsync(ending).ConfigureAwait(false);
            }
            catch (NetcdException)
            {
                // Out of reach, or somebody else's for now. Only the owner can tell for how long that makes sense.
                await backOff.WaitAsync(ending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (OperationCanceledException)
            {
            }
            catch (ObjectDisposedException)
            {
                return null; // The client has ended first.
            }
        }

        return null;
    }

    /// <summary>The key may still be there, after a pause of this process for example; then nobody has to notice.</summary>
    private async Task<KeptKey> TakeBackAsync(CancellationToken ending)
    {
        var sentAt = Moment.Now(_client.Time);
        try
        {
            var isMine = new WriteOptions { PreviousValue = Address };
            var refreshed = await _client.Keys.RefreshAsync(Key, _timeToLive, isMine, ending).ConfigureAwait(false);
            return new KeptKey(_client, refreshed.Node, Address, _timeToLive, sentAt);
        }
        catch (NetcdException refusal) when (refusal.ErrorCode == NetcdErrorCode.KeyNotFound)
        {
            var isFree = new WriteOptions { TimeToLive = _timeToLive, PreviousExists = false };
            return await WriteAsync(_client, Key, Address, isFree, _timeToLive, ending).ConfigureAwait(false);
        }
    }
}
