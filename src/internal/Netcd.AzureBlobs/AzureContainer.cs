using Azure;
using Azure.Core.Pipeline;
using Azure.Identity;
using Azure.Storage;
using Azure.Storage.Blobs;

namespace Netcd.AzureBlobs;

/// <summary>Creates the SDK's client from the variables of the Azure CLI. It sends no request.</summary>
/// <remarks>The account and its keys come from the caller's variables. The SDK finds an identity in the process's own.</remarks>
internal sealed class AzureContainer(Func<string, string> readVariable)
{
    private const string ConnectionString = "AZURE_STORAGE_CONNECTION_STRING";
    private const string Account = "AZURE_STORAGE_ACCOUNT";
    private const string Endpoint = "AZURE_STORAGE_SERVICE_ENDPOINT";
    private const string Key = "AZURE_STORAGE_KEY";

    private const int RetriesMax = 4;

    /// <exception cref="IOException">A variable is missing or invalid. The message does not repeat it.</exception>
    public BlobContainerClient Open(string container, HttpClient http)
    {
        var options = new BlobClientOptions
        {
            Transport = new HttpClientTransport(http),
            Retry =
            {
                MaxRetries = RetriesMax,
                Delay = TimeSpan.FromMilliseconds(200),
                NetworkTimeout = Timeout.InfiniteTimeSpan, // It is for a whole request. The handler ends one that stalls.
            },
            Diagnostics = { IsLoggingEnabled = false, IsDistributedTracingEnabled = false },
        };
        return (Variable(ConnectionString) is { } text ? Connect(text, options) : Connect(options)).GetBlobContainerClient(container);
    }

    private static BlobServiceClient Connect(string connectionString, BlobClientOptions options)
    {
        try
        {
            return new BlobServiceClient(connectionString, options);
        }
        catch (Exception invalid) when (invalid is FormatException or ArgumentException)
        {
            throw new IOException($"{ConnectionString} is malformed. Copy it from the account's access keys.");
        }
    }

    private BlobServiceClient Connect(BlobClientOptions options)
    {
        var endpoint = FindEndpoint();
        if (Variable(Key) is { } key)
        {
            return Variable(Account) is { } account && System.Buffers.Text.Base64.IsValid(key)
                ? new BlobServiceClient(endpoint, new StorageSharedKeyCredential(account, key), options)
                : throw new IOException($"{Key} must be one of the account's access keys, in Base64, and needs {Account}.");
        }

        if (Variable("AZURE_STORAGE_SAS_TOKEN") is { } signature)
        {
            return new BlobServiceClient(endpoint, new AzureSasCredential(signature), options);
        }

        return endpoint.Scheme == Uri.UriSchemeHttps
            ? new BlobServiceClient(endpoint, CreateIdentity(), options)
            : throw new IOException($"An identity's token is sent only over https. Change {Endpoint}, or set {Key}.");
    }

    private Uri FindEndpoint()
    {
        if (Variable(Endpoint) is { } text)
        {
            return Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", UserInfo: "", Query: "" }
                ? url
                : throw new IOException($"{Endpoint} must be a URL such as https://account.blob.core.windows.net, without a query.");
        }

        return Variable(Account) is { Length: >= 3 and <= 24 } account && account.All(char.IsAsciiLetterOrDigit)
            ? new Uri($"https://{account}.blob.core.windows.net")
            : throw new IOException($"azblob:// needs {Account} with the name of the storage account, or {ConnectionString}.");
    }

    private static DefaultAzureCredential CreateIdentity()
    {
        try
        {
            return new DefaultAzureCredential(new DefaultAzureCredentialOptions
            {
                DisableInstanceDiscovery = true, // It would ask the public cloud about AZURE_AUTHORITY_HOST.
                ExcludeBrokerCredential = true, // These two load a plug-in.
                ExcludeVisualStudioCodeCredential = true,
                Retry = { NetworkTimeout = TimeSpan.FromSeconds(10) },
                Diagnostics = { IsLoggingEnabled = false, IsDistributedTracingEnabled = false },
            });
        }
        catch (Exception invalid) when (invalid is InvalidOperationException or ArgumentException or FormatException)
        {
            throw new IOException($"An AZURE_* variable is invalid: {invalid.Message}", invalid);
        }
    }

    /// <summary>The Azure CLI prints a token in quotes.</summary>
    private string? Variable(string name) => readVariable(name).Trim().Trim('"') is { Length: > 0 } value ? value : null;
}
