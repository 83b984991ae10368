using Azure;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using Netcd.Disk.Objects;

namespace Netcd.AzureBlobs;

/// <summary>Keeps objects as block blobs in a container of Azure Blob Storage.</summary>
public sealed class AzureObjectStore : IObjectStore
{
    private const int PageNames = 1000;

    private readonly BucketUrl _url;
    private readonly HttpClient _http = StallTimeoutHandler.CreateClient();
    private readonly BlobContainerClient _container;

    /// <param name="url">The container and the prefix.</param>
    /// <param name="readVariable">Returns an environment variable; empty if it is not set.</param>
    /// <exception cref="IOException">A variable is missing or invalid.</exception>
    public AzureObjectStore(BucketUrl url, Func<string, string> readVariable)
    {
        _url = url;
        _container = new AzureContainer(readVariable).Open(url.Bucket, _http);
    }

    public bool TryCreate(string name, ReadOnlyMemory<byte> content) => Call("PUT", name, async () =>
    {
        try
        {
            await _container.GetBlockBlobClient(_url.Prefix + name).UploadAsync(
                new ReadOnlyMemoryStream(content),
                new BlobUploadOptions { Conditions = new BlobRequestConditions { IfNoneMatch = ETag.All } });
            return true;
        }
        catch (RequestFailedException exists)
            when (exists.ErrorCode is "BlobAlreadyExists" or "ConditionNotMet" or "BlobImmutableDueToPolicy")
        {
            return false;
        }
    });

    public byte[]? Read(string name)
    {
        var client = _container.GetBlobClient(_url.Prefix + name);
        if (!_url.IncludesDeleted)
        {
            return Read(name, client);
        }

        return ScanBlobs(name, after: "").FirstOrDefault(first => first.Name == _url.Prefix + name) is { } found
            ? Read(name, client.WithVersion(found.VersionId))
            : null;
    }

    public IReadOnlyList<string> List(string folder, string after) => [.. Scan(folder, after).Select(static found => found.Name)];

    public IEnumerable<ListedObject> Scan(string folder, string after) =>
        ScanBlobs(folder, after).Select(blob => new ListedObject(blob.Name[_url.Prefix.Length..], blob.Properties.ContentLength ?? 0));

    public void Delete(string name) => Call("DELETE", name, async () =>
    {
        try
        {
            return await _container.DeleteBlobAsync(_url.Prefix + name, DeleteSnapshotsOption.IncludeSnapshots);
        }
        catch (RequestFailedException missing) when (missing.ErrorCode == "BlobNotFound")
        {
            return null;
        }
    });

    public void Dispose() => _http.Dispose();

    private byte[]? Read(string name, BlobClient client) => Call("GET", name, async () =>
    {
        try
        {
            using var blob = (await client.DownloadStreamingAsync()).Value;
            var content = GC.AllocateUninitializedArray<byte>((int)blob.Details.ContentLength); // The handler has limited and set it.
            await blob.Content.ReadExactlyAsync(content);
            return content;
        }
        catch (RequestFailedException missing) when (missing.ErrorCode == "BlobNotFound")
        {
            return null;
        }
    });

    /// <summary>netcd never changes an object, so a later version may be a forgery. A listing has the oldest first.</summary>
    private IEnumerable<BlobItem> ScanBlobs(string start, string after)
    {
        var listing = _container.GetBlobsAsync(new GetBlobsOptions
        {
            Prefix = _url.Prefix + start,
            StartFrom = after.Length > 0 ? _url.Prefix + after : null,
            States = _url.IncludesDeleted ? BlobStates.Version : BlobStates.None,
        });
        string? marker = null;
        string? previous = null;
        do
        {
            var page = Call("LIST", start, () => listing.AsPages(marker, PageNames).FirstAsync().AsTask());
            foreach (var blob in page.Values)
            {
                // The start is included, and older servers ignore it. An account with a hierarchical namespace lists its folders too.
                if (blob.Name != previous && string.CompareOrdinal(blob.Name, _url.Prefix + after) > 0 && blob.Properties.ContentLength > 0)
                {
                    previous = blob.Name;
                    yield return blob;
                }
            }

            marker = page.ContinuationToken;
        }
        while (!string.IsNullOrEmpty(marker));
    }

    private T Call<T>(string action, string name, Func<Task<T>> call)
    {
        try
        {
            return call().GetAwaiter().GetResult(); // The handler has no blocking calls, and the caller has its own thread.
        }
        catch (Exception failure) when (failure is not OutOfMemoryException) // The sources of credentials throw many types.
        {
            var last = failure is AggregateException { InnerExceptions: [.., var attempt] } ? attempt : failure;
            var refusal = last as RequestFailedException is { Status: > 0 } response ? response : null;
            var problem = refusal is null ? last.Message.ReplaceLineEndings(" ").Trim() : Describe(refusal);
            var message = $"{action} {_url}{name} failed: {problem}";
            if (refusal?.ErrorCode is "BlobArchived" or "BlobBeingRehydrated")
            {
                throw new ColdObjectException(message, failure);
            }

            throw (refusal is null ? last is IOException : StoreUnavailableException.IsTemporary(refusal.Status))
                ? new StoreUnavailableException(message, hasResponded: refusal is not null, failure)
                : new IOException(message, failure);
        }
    }

    /// <summary>The later lines of the SDK's message have the whole response, which may quote a signature.</summary>
    private static string Describe(RequestFailedException refusal) =>
        $"{refusal.Status} {refusal.ErrorCode} {refusal.Message.Split('\n')[0].Trim()}"
        + (refusal.ErrorCode == "AuthorizationPermissionMismatch" ? " Give the identity the role Storage Blob Data Contributor." : "");
}
