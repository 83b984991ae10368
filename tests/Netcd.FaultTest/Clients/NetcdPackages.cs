using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Extensions.Configuration;

namespace Netcd.FaultTest.Clients;

/// <summary>Netcd.Client.V3 and Netcd.Extensions.Configuration.</summary>
internal sealed class NetcdPackages(Target target) : IClient
{
    private readonly NetcdV3Client _client = new(OptionsOf(target));
    private readonly ConfigurationManager _settings = new();

    public static NetcdV3ClientOptions OptionsOf(Target target) => new()
    {
        Endpoints = [.. target.Urls.Select(static url => new Uri(url))],
        Authorities = [target.LoadAuthority()],
        Certificate = target.LoadCertificate(),
        UserName = Target.User,
        Password = Target.User,
    };

    public Task ReadAsync(string key, CancellationToken cancellationToken) => _client.GetAsync(key, cancellationToken);

    public Task WriteAsync(string key, CancellationToken cancellationToken) => _client.PutAsync(key, "x", leaseId: 0, cancellationToken);

    public async Task WatchAsync(long startRevision, Action<string> onValue, CancellationToken cancellationToken)
    {
        var watch = _client.WatchAsync(V3KeyRange.Prefix(Observer.Prefix), new() { StartRevision = startRevision }, cancellationToken);
        await foreach (var change in watch.SelectMany(static batch => batch.Changes))
        {
            onValue(change.Entry.Value.ToString());
        }
    }

    public async Task LockAsync(string name, Action onLost, CancellationToken cancellationToken) =>
        (await _client.LockAsync(name, new() { Ttl = IClient.LockTtl }, cancellationToken)).Lost.Register(onLost);

    /// <summary>Loads the observer's counter as a setting, and reports it then and after each reload.</summary>
    public Task LoadSettingsAsync(Action<string> onValue)
    {
        var loaded = new ConfigurationBuilder().AddNetcdV3(Observer.Prefix, options =>
        {
            options.Client = _client.Options;
            options.OnError = static _ => { }; // By default it prints each.
        }).Build();
        _settings.AddConfiguration(loaded, shouldDisposeConfiguration: true);
        ChangeToken.OnChange(loaded.GetReloadToken, Report);
        Report();
        return Task.CompletedTask;

        void Report() => onValue(loaded[Observer.Setting] ?? "0");
    }

    public void Dispose()
    {
        _settings.Dispose();
        _client.Dispose();
    }
}
