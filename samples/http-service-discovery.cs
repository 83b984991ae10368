#:sdk Microsoft.NET.Sdk.Web
#:package Microsoft.Extensions.ServiceDiscovery@11.1.0
#:package Netcd.Extensions.Configuration@*

// Instances of a web service register under leases, and an HttpClient finds them by the service's name.
// Here one program plays all parts. README.md explains them.

using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http.Features;
using Netcd.Client.V3;
using Netcd.Client.V3.Transactions;
using Netcd.Extensions.Configuration;

const string Prefix = "/samples/discovery/";
var connectionString = args is [var url, ..] ? url : "http://127.0.0.1:2379";
using var client = new NetcdV3Client(connectionString);

// The caller. Microsoft's service discovery reads the section "Services" of the configuration, which AddNetcdV3 keeps up to date.
var caller = Host.CreateEmptyApplicationBuilder(settings: null);
caller.Configuration.AddNetcdV3(Prefix, connectionString);
caller.Services.AddServiceDiscoveryCore().AddConfigurationServiceEndpointProvider();
caller.Services.AddHttpClient("mail", http => http.BaseAddress = new Uri("http://mail")).AddServiceDiscovery();
using var host = caller.Build();
using var mail = host.Services.GetRequiredService<IHttpClientFactory>().CreateClient("mail");

await using var first = await StartInstanceAsync("first");
await CallMailAsync("One instance runs", instances: 1);
await using var second = await StartInstanceAsync("second");
await CallMailAsync("Another has started", instances: 2);
await first.StopAsync();
await CallMailAsync("The first has stopped", instances: 1);
await second.StopAsync();

async Task<WebApplication> StartInstanceAsync(string name)
{
    var builder = WebApplication.CreateSlimBuilder();
    builder.Logging.SetMinimumLevel(LogLevel.Warning);
    builder.WebHost.UseUrls("http://127.0.0.1:0");
    builder.Services.AddSingleton<INetcdV3Client>(client);
    builder.Services.AddHostedService(services => ActivatorUtilities.CreateInstance<Registration>(services, $"{Prefix}Services/mail/http"));
    var app = builder.Build();
    app.MapGet("/name", () => name);
    await app.StartAsync();
    return app;
}

// A change takes a moment to reach the caller. Until then, calls miss a new instance, and those to a stopped one fail.
async Task CallMailAsync(string situation, int instances)
{
    using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
    while (true)
    {
        await Task.Delay(100, timeout.Token);
        try
        {
            var names = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => mail.GetStringAsync("/name")));
            if (names.Distinct().Count() == instances)
            {
                Console.WriteLine($"{situation}. Responses from: {string.Join(", ", names.Distinct().Order())}");
                return;
            }
        }
        catch (Exception failure) when (failure is HttpRequestException or InvalidOperationException)
        {
            Console.Error.WriteLine($"Trying again: {failure.Message}");
        }
    }
}

/// <summary>Keeps this instance's address in a key below <paramref name="endpointKey"/> for as long as the instance runs.</summary>
sealed class Registration(
    string endpointKey, INetcdV3Client client, IServer server, IHostApplicationLifetime lifetime, ILogger<Registration> logger)
    : BackgroundService
{
    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(10);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await WaitForEitherAsync(lifetime.ApplicationStarted, stoppingToken);
        var stopping = lifetime.ApplicationStopping; // Comes before the server drains its requests; stoppingToken comes after.
        while (!stopping.IsCancellationRequested && !stoppingToken.IsCancellationRequested)
        {
            try
            {
                // The session renews its lease. Disposing it revokes the lease, which deletes the key.
                await using var session = await client.OpenSessionAsync(Ttl, stopping);
                var address = server.Features.GetRequiredFeature<IServerAddressesFeature>().Addresses.First();

                // Service discovery wants an array, so the key must end in an Int32. The condition keeps another instance's key.
                var key = $"{endpointKey}/{Random.Shared.Next()}";
                var create = new V3Transaction().If(V3Condition.Missing(key)).Then(V3Operation.Put(key, address, session.Id));
                if ((await client.CommitAsync(create, stopping)).Succeeded)
                {
                    await WaitForEitherAsync(session.Lost, stopping);
                }
            }
            catch (NetcdV3Exception failure)
            {
                logger.LogWarning("Cannot register, and will try again: {Reason}", failure.Message);
                await Task.Delay(TimeSpan.FromSeconds(1), stoppingToken);
            }
            catch (OperationCanceledException) when (stopping.IsCancellationRequested)
            {
                return;
            }
        }
    }

    private static async Task WaitForEitherAsync(CancellationToken one, CancellationToken other)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(one, other);
        await Task.Delay(Timeout.Infinite, either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
