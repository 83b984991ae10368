#:sdk Microsoft.NET.Sdk.Web
#:package Microsoft.Extensions.ServiceDiscovery@11.1.0
#:package Netcd.Extensions.Configuration@*

// Instances of a web service register under leases, and an HttpClient finds them by the service's name.
// Here one program plays all parts. README.md explains them.

using Netcd.Extensions.Configuration;
using Netcd.Extensions.Hosting;

const string Prefix = "/samples/discovery/";
var connectionString = args is [var url, ..] ? url : "http://127.0.0.1:2379";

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
    WebApplication app = null!;
    builder.Services.AddNetcdV3Client(connectionString).AddNetcdV3Registration($"{Prefix}Services/mail/http", _ => app.Urls.First());
    app = builder.Build();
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
