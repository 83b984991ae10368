using Microsoft.Extensions.Configuration;
using Netcd.Client;
using Netcd.Client.Contents;
using Netcd.Client.Keys;
using Netcd.Client.Watching;

namespace Netcd.Extensions.Configuration;

/// <summary>Loads the settings below one directory at startup, then watches for changes.</summary>
internal sealed class NetcdConfigurationProvider : ConfigurationProvider, IDisposable
{
    private readonly string _directory;
    private readonly NetcdConfigurationOptions _options;
    private readonly NetcdClient _client;
    private readonly SettingsConverter _settings;
    private readonly LastGoodFile? _lastGood;
    private readonly CancellationTokenSource _stopping = new();
    private Task? _watchTask;

    public NetcdConfigurationProvider(string directory, NetcdConfigurationOptions options)
    {
        _directory = $"/{directory.Trim('/')}";
        _options = options;
        _client = new NetcdClient(options.Client);
        _settings = new SettingsConverter(_directory, options.Format, ReportError);
        _lastGood = options.LastGoodFile is { } path ? new LastGoodFile(path, ReportError) : null;
    }

    /// <summary>Blocks until the settings are loaded. Does nothing once the watch runs, since that keeps them current.</summary>
    public override void Load()
    {
        if (_watchTask is not null)
        {
            return;
        }

        // Read the cache first, so that a key whose value is now invalid keeps its last good settings.
        var cached = _lastGood?.Read() is { } values ? _settings.ToSettings(values) : null;

        // Run on the thread pool: blocking here could deadlock the caller's synchronization context.
        var failure = Task.Run(ReadAsync).GetAwaiter().GetResult();
        if (failure is not null && failure is not NetcdException { ErrorCode: NetcdErrorCode.KeyNotFound })
        {
            ReportError(failure);
            if (Data.Count == 0 && cached is not null)
            {
                Data = cached;
            }
        }

        if (failure is not null && Data.Count == 0 && !_options.Optional)
        {
            throw new InvalidOperationException(
                $"There are no settings in {_directory}, and they are not optional: {failure.Message}", failure);
        }

        if (_options.ReloadOnChange)
        {
            _watchTask = Task.Run(() => WatchAsync(_stopping.Token));
        }
    }

    /// <summary>Does not wait for the watch task, because a reload callback on that task may be the caller.</summary>
    public void Dispose()
    {
        if (!_stopping.IsCancellationRequested)
        {
            _stopping.Cancel();
            _client.Dispose();
        }
    }

    public override string ToString() => $"{nameof(NetcdConfigurationProvider)} for {_directory}";

    /// <summary>Reads the directory once. Returns the failure, or null on success.</summary>
    private async Task<Exception?> ReadAsync()
    {
        using var timeout = new CancellationTokenSource(_options.LoadTimeout, _options.Client.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _stopping.Token);
        try
        {
            var readOptions = new ReadOptions { Recursive = true, Quorum = true };
            var response = await _client.Keys.GetAsync(_directory, readOptions, linked.Token).ConfigureAwait(false);
            UpdateSettings(DirectoryContent.Empty.After(new KeyResync(response.StoreIndex, response.Node, Loss: null)));
            return null;
        }
        catch (NetcdException failure)
        {
            if (failure.ErrorCode == NetcdErrorCode.KeyNotFound)
            {
                UpdateSettings(DirectoryContent.Empty);
            }

            return failure;
        }
        catch (OperationCanceledException)
        {
            return new TimeoutException($"No member responded within {_options.LoadTimeout.TotalSeconds:0.###} s.");
        }
    }

    private async Task WatchAsync(CancellationToken stopping)
    {
        var watchOptions = new WatchOptions { Recursive = true, Interrupted = ReportError };
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                var content = DirectoryContent.Empty;
                await foreach (var change in _client.Keys.WatchAsync(_directory, watchOptions, stopping).ConfigureAwait(false))
                {
                    content = content.After(change);
                    if (UpdateSettings(content))
                    {
                        NotifyReload();
                    }
                }
            }
            catch (NetcdException error)
            {
                ReportError(error); // The user may lack a permission, which can still be granted.
                await Task.Delay(_options.Client.LongestBackOff, _options.Client.Time, stopping)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (Exception end) when (end is OperationCanceledException or ObjectDisposedException && stopping.IsCancellationRequested)
            {
                return;
            }
        }
    }

    /// <summary>Replaces the settings with the directory's content. Returns whether they changed.</summary>
    private bool UpdateSettings(DirectoryContent content)
    {
        var values = content.Keys.ToDictionary(key => key.Key, key => key.Value.Value ?? "", StringComparer.Ordinal);
        var settings = _settings.ToSettings(values);
        _lastGood?.Write(_settings.GoodValues);
        if (settings.Count == Data.Count && settings.All(one => Data.TryGetValue(one.Key, out var old) && old == one.Value))
        {
            return false;
        }

        Data = settings;
        return true;
    }

    /// <summary>Runs the application's reload callbacks. An exception in one must not stop later reloads.</summary>
    private void NotifyReload()
    {
        try
        {
            OnReload();
        }
#pragma warning disable CA1031 // Any exception goes to the application's error callback.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            ReportError(failure);
        }
    }

    private void ReportError(Exception failure)
    {
        if (_stopping.IsCancellationRequested)
        {
            return;
        }

        try
        {
            _options.OnError?.Invoke(failure);
        }
#pragma warning disable CA1031 // The error callback itself failed, and the watch must keep running.
        catch (Exception)
#pragma warning restore CA1031
        {
        }
    }
}
