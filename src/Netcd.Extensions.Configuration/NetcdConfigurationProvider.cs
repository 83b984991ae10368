using Microsoft.Extensions.Configuration;
using Netcd.Extensions.Configuration.Sources;

namespace Netcd.Extensions.Configuration;

/// <summary>Loads the settings of one source at startup, then watches for changes.</summary>
internal sealed class NetcdConfigurationProvider : ConfigurationProvider, IDisposable
{
    private readonly IKeySource _source;
    private readonly IProviderOptions _options;
    private readonly SettingsConverter _settings;
    private readonly LastGoodFile? _lastGood;
    private readonly CancellationTokenSource _stopping = new();
    private Task? _watchTask;

    public NetcdConfigurationProvider(IKeySource source, IProviderOptions options)
    {
        (_source, _options) = (source, options);
        Reporter = new FailureReporter(source, options.OnError, _stopping.Token);
        _settings = new SettingsConverter(source.Root, options.Format, Reporter.Report);
        _lastGood = options.LastGoodFile is { } path ? new LastGoodFile(path, Reporter.Report) : null;
    }

    public FailureReporter Reporter { get; }

    /// <summary>Blocks until the settings are loaded. Does nothing once the watch runs, since that keeps them current.</summary>
    public override void Load()
    {
        if (_watchTask is not null)
        {
            return;
        }

        // Read the cache first, so that a key whose value is now invalid keeps its last good settings.
        var cachedValues = _lastGood?.Read();
        var cached = cachedValues is null ? null : _settings.ToSettings(cachedValues);
        if (cachedValues?.Keys.Any(IsBelowRoot) == true && _source.Losses.Revision == 0)
        {
            _source.Losses.Revision = _lastGood!.ReadRevision();
        }

        // Run on the thread pool: blocking here could deadlock the caller's synchronization context.
        var (values, failure) = Task.Run(() => _source.ReadAsync(_options.LoadTimeout, _stopping.Token)).GetAwaiter().GetResult();
        if (values is not null)
        {
            UpdateSettings(values);
        }
        else if (failure is not null)
        {
            ReportOutage(failure);
            if (Data.Count == 0 && cached is not null)
            {
                Data = cached;
            }
        }

        if (failure is not null && Data.Count == 0 && (values is null ? !_options.Optional : _options.IsStrict))
        {
            throw new InvalidOperationException(
                $"There are no settings in {Reporter.Subject}, and they are not optional: {failure.Message.TrimEnd('.')}. "
                + $"To start without them, set {nameof(_options.Optional)} to true.",
                failure);
        }

        if (_options.IsStrict && _settings.UnreadableKeys.ToList() is [_, ..] unreadable)
        {
            throw new InvalidOperationException(
                $"The settings in {Reporter.Subject} are not optional, and the value of {string.Join(", ", unreadable)} is not valid "
                + "JSON. Correct or delete it.");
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
            _source.Dispose();
        }
    }

    public override string ToString() => $"{nameof(NetcdConfigurationProvider)} for {_source.Root}";

    /// <summary>The cache may be that of another prefix, whose keys this one has never had.</summary>
    private bool IsBelowRoot(string key) => _source.Root is "" or [.., '/' or ':']
        ? key.StartsWith(_source.Root, StringComparison.Ordinal)
        : $"{key}/".StartsWith($"{_source.Root}/", StringComparison.Ordinal);

    private async Task WatchAsync(CancellationToken stopping)
    {
        try
        {
            await _source.WatchAsync(Reload, ReportOutage, stopping).ConfigureAwait(false);
        }
#pragma warning disable CA1031 // Top-level handler of the task. After a stop, the reporter drops the failure.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            Reporter.ReportLoss(new InvalidOperationException($"Settings are no longer reloaded: {failure.Message}", failure));
        }
    }

    private void ReportOutage(Exception failure)
    {
        if (failure is KeysLostException)
        {
            _lastGood?.WriteRevision(_source.Losses.Revision);
            Reporter.ReportLoss(failure);
        }
        else
        {
            Reporter.ReportOutage(failure);
        }
    }

    /// <summary>Replaces the settings. Returns whether they changed.</summary>
    private bool UpdateSettings(IReadOnlyDictionary<string, string> values)
    {
        Reporter.ReportRecovery();
        var settings = _settings.ToSettings(values);
        _lastGood?.Write(_settings.GoodValues);
        _lastGood?.WriteRevision(_source.Losses.Revision);
        if (settings.Count == Data.Count && settings.All(one => Data.TryGetValue(one.Key, out var old) && old == one.Value))
        {
            return false;
        }

        Data = settings;
        return true;
    }

    /// <summary>Runs the application's reload callbacks if the settings changed. An exception in one must not stop later reloads.</summary>
    private void Reload(IReadOnlyDictionary<string, string> values)
    {
        if (!UpdateSettings(values))
        {
            return;
        }

        try
        {
            OnReload();
        }
#pragma warning disable CA1031 // Any exception goes to the application's error callback.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            Reporter.Report(failure);
        }
    }
}
