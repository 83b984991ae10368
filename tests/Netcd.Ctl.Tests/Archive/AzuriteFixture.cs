using Azure.Storage.Blobs;
using Netcd.TestKit.Files;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Archive;

/// <summary>Azurite on the loopback, with one account and one container in memory.</summary>
public sealed class AzuriteFixture : IAsyncLifetime
{
    public const string Account = "netcd";
    public const string Container = "backups";

    private readonly int _port = FreePorts.Take();
    private ChildProcess? _azurite;

    public static string Key { get; } = Convert.ToBase64String("a key for tests"u8);

    public string Endpoint => $"http://127.0.0.1:{_port}/{Account}";

    public string ConnectionString => $"DefaultEndpointsProtocol=http;AccountName={Account};AccountKey={Key};BlobEndpoint={Endpoint}";

    public BlobContainerClient Client => new(ConnectionString, Container);

    public async ValueTask InitializeAsync()
    {
        Installed.ThrowIfOnlySdk("Azurite");
        var program = Path.Combine(SourceTree.Root, "eng/tools/azurite/node_modules/.bin/azurite-blob");
        _azurite = ChildProcess.Start(
            File.Exists(program) ? program : throw new FileNotFoundException($"There is no {program}: run eng/tools/azurite.sh."),
            [
                "--blobHost", "127.0.0.1", "--blobPort", $"{_port}", "--inMemoryPersistence", "--disableTelemetry",
                "--skipApiVersionCheck", "--silent",
            ],
            new Dictionary<string, string> { ["AZURITE_ACCOUNTS"] = $"{Account}:{Key}" });
        await Poll.UntilAsync(
            "Azurite listens", () => Task.FromResult(_azurite.Output.Contains("listens on", StringComparison.Ordinal) ? _azurite : null),
            () => _azurite.Output + _azurite.Errors,
            deadline: TimeSpan.FromMinutes(5)); // It first loads hundreds of packages, while the other tests use both cores.
        await Client.CreateAsync();
    }

    public ValueTask DisposeAsync()
    {
        _azurite?.Dispose();
        return ValueTask.CompletedTask;
    }
}
