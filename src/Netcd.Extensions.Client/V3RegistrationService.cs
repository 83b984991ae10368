using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Client.V3;
using Netcd.Client.V3.Transactions;

namespace Netcd.Extensions.Hosting;

/// <summary>Keeps an address in a key below a prefix while the application serves, and registers again after a lost lease.</summary>
internal sealed class V3RegistrationService(
    INetcdV3Client client, string prefix, Func<string> findAddress, TimeSpan ttl, IHostApplicationLifetime lifetime, ILogger logger)
    : BackgroundService
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // ApplicationStopping comes before a web server drains its requests, and stoppingToken after.
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(lifetime.ApplicationStopping, stoppingToken);
        try
        {
            await WaitForAsync(lifetime.ApplicationStarted, stopping.Token).ConfigureAwait(false);
            var address = Check(findAddress());
            while (true)
            {
                await RegisterAsync(address, stopping.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
        }
    }

    private static async Task WaitForAsync(CancellationToken signal, CancellationToken stopping)
    {
        await Task.Delay(Timeout.Infinite, signal).WaitAsync(stopping)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        stopping.ThrowIfCancellationRequested();
    }

    /// <summary>Servers report the address that they listen on, which in a container is usually a wildcard.</summary>
    private string Check(string address) =>
        Uri.TryCreate(address.Contains("://", StringComparison.Ordinal) ? address : $"tcp://{address}", UriKind.Absolute, out var url)
        && url.Host is not ("" or "0.0.0.0" or "[::]")
            ? address
            : throw new InvalidOperationException(
                $"Cannot register '{address}' below {prefix}, since callers cannot connect to it. Give a URL with this instance's host.");

    /// <summary>Returns when the key is lost, or could not be written.</summary>
    private async Task RegisterAsync(string address, CancellationToken stopping)
    {
        try
        {
            var session = await client.OpenSessionAsync(ttl, stopping).ConfigureAwait(false);
            await using var revoker = session.ConfigureAwait(false);

            // Service discovery reads the keys as an array, so a key must end in an Int32. The condition keeps another instance's key.
            var key = $"{prefix}{Random.Shared.Next()}";
            var create = new V3Transaction().If(V3Condition.Missing(key)).Then(V3Operation.Put(key, address, session.Id));
            if ((await client.CommitAsync(create, stopping).ConfigureAwait(false)).Succeeded)
            {
                ServiceLog.Registered(logger, address, key);
                await WaitForAsync(session.Lost, stopping).ConfigureAwait(false);
            }
        }
        catch (NetcdV3Exception failure)
        {
            ServiceLog.CannotRegister(logger, prefix, failure.Message);
            var time = (client as NetcdV3Client)?.Options.Time ?? TimeProvider.System;
            await Task.Delay(RetryDelay * (1 - (Random.Shared.NextDouble() / 2)), time, stopping).ConfigureAwait(false);
        }
    }
}
