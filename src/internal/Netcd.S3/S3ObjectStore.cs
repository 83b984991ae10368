using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Security.Cryptography;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Netcd.Disk.Objects;

namespace Netcd.S3;

/// <summary>Keeps objects in a bucket of S3, or of a server with its API (decision 60).</summary>
public sealed class S3ObjectStore : IObjectStore
{
    private readonly string _bucket;
    private readonly string _prefix;
    private readonly bool _includesDeleted;
    private readonly ServerSideEncryptionMethod? _encryption;
    private readonly string? _kmsKey;
    private readonly S3Clients _clients;
    private volatile bool _refusesConditions;

    /// <param name="url">The bucket and the prefix.</param>
    /// <param name="readVariable">Returns an environment variable; empty if it is not set.</param>
    /// <exception cref="IOException">A setting is invalid.</exception>
    public S3ObjectStore(BucketUrl url, Func<string, string> readVariable)
    {
        (_bucket, _prefix) = (url.Bucket, url.Prefix);
        _includesDeleted = url.IncludesDeleted;
        var settings = new AwsSettings(readVariable);
        _kmsKey = settings.Variable("AWS_S3_SSE_KMS_KEY_ID");
        _encryption = (settings.Variable("AWS_S3_SSE"), _kmsKey) switch
        {
            (null, null) => null,
            ("AES256", null) => ServerSideEncryptionMethod.AES256,
            ("aws:kms", _) => ServerSideEncryptionMethod.AWSKMS,
            ("aws:kms:dsse", _) => ServerSideEncryptionMethod.AWSKMSDSSE,
            _ => throw new IOException("AWS_S3_SSE must be aws:kms, aws:kms:dsse or, without AWS_S3_SSE_KMS_KEY_ID, AES256."),
        };
        _clients = new S3Clients(settings);
    }

    public bool TryCreate(string name, ReadOnlyMemory<byte> content) => Call("PUT", name, async s3 =>
    {
        var isConditional = !_refusesConditions;
        try
        {
            await PutAsync(s3, name, content, isConditional);
        }
        catch (AmazonS3Exception exists) when (exists.StatusCode == HttpStatusCode.PreconditionFailed)
        {
            return false;
        }
        catch (AmazonS3Exception refusal)
            when (isConditional && refusal.StatusCode is HttpStatusCode.NotImplemented or HttpStatusCode.BadRequest)
        {
            // Backblaze B2 and Alibaba OSS refuse the condition. It comes first, since a bucket's policy may require it.
            await PutAsync(s3, name, content, isConditional: false);
            _refusesConditions = true;
        }

        return true;
    });

    public byte[]? Read(string name)
    {
        if (!_includesDeleted)
        {
            return Read(name, version: null);
        }

        return ScanFirstVersions(name, after: "").FirstOrDefault(first => first.Key == _prefix + name) is { } found
            ? Read(name, found.VersionId)
            : null;
    }

    public IReadOnlyList<string> List(string folder, string after) =>
        [.. Scan(folder, after).Select(static found => found.Name).Order(StringComparer.Ordinal)];

    public IEnumerable<ListedObject> Scan(string folder, string after) => _includesDeleted
        ? ScanFirstVersions(folder, after).Select(found => new ListedObject(found.Key[_prefix.Length..], found.Size ?? 0))
        : ScanCurrent(folder, after);

    public void Delete(string name) =>
        Call("DELETE", name, s3 => UnlessMissingAsync(s3, name, s3.DeleteObjectAsync(_bucket, _prefix + name)));

    public void Dispose() => _clients.Dispose();

    private Task<PutObjectResponse> PutAsync(AmazonS3Client s3, string name, ReadOnlyMemory<byte> content, bool isConditional)
    {
        return s3.PutObjectAsync(new PutObjectRequest
        {
            BucketName = _bucket,
            Key = _prefix + name,
            InputStream = new ReadOnlyMemoryStream(content),
            IfNoneMatch = isConditional ? "*" : null,
            MD5Digest = ChecksumOf(content.Span),
            ServerSideEncryptionMethod = _encryption,
            ServerSideEncryptionKeyManagementServiceKeyId = _kmsKey,
            UseChunkEncoding = false, // Not every server decodes it. The signature covers the content's SHA-256.
        });
    }

    private byte[]? Read(string name, string? version) => Call("GET", name, async s3 =>
    {
        var request = new GetObjectRequest { BucketName = _bucket, Key = _prefix + name, VersionId = version };
        using var response = await UnlessMissingAsync(s3, name, s3.GetObjectAsync(request));
        if (response is null)
        {
            return null;
        }

        var content = GC.AllocateUninitializedArray<byte>((int)response.ContentLength); // The handler has limited and set it.
        await response.ResponseStream.ReadExactlyAsync(content);
        return content;
    });

    /// <summary>Returns null if the object does not exist. Servers differ in their status for that, so a listing decides.</summary>
    private async Task<T?> UnlessMissingAsync<T>(AmazonS3Client s3, string name, Task<T> request)
        where T : class
    {
        try
        {
            return await request;
        }
        catch (AmazonS3Exception missing) when (missing.ErrorCode == "NoSuchKey")
        {
            return null;
        }
        catch (AmazonS3Exception refusal) when (!_includesDeleted
            && refusal.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.Forbidden or HttpStatusCode.NotFound)
        {
            var page = await s3.ListObjectsV2Async(new ListObjectsV2Request { BucketName = _bucket, Prefix = _prefix + name });
            if (page.IsTruncated == false && !(page.S3Objects ?? []).Exists(found => found.Key == _prefix + name))
            {
                return null;
            }

            throw;
        }
    }

    private IEnumerable<ListedObject> ScanCurrent(string folder, string after)
    {
        var request = new ListObjectsV2Request
        {
            BucketName = _bucket,
            Prefix = _prefix + folder,
            StartAfter = after.Length > 0 ? _prefix + after : null,
        };
        while (true)
        {
            var page = Call("LIST", folder, s3 => s3.ListObjectsV2Async(request));
            foreach (var found in (page.S3Objects ?? []).Where(found => found.Key.StartsWith(request.Prefix, StringComparison.Ordinal)))
            {
                yield return new ListedObject(found.Key[_prefix.Length..], found.Size ?? 0);
            }

            if (page.IsTruncated == false)
            {
                yield break;
            }

            request.ContinuationToken = page.NextContinuationToken is { Length: > 0 } next && next != request.ContinuationToken
                ? next
                : throw IncompleteListing(folder);
        }
    }

    /// <summary>netcd never changes an object, so a later version may be a forgery. A listing has the newest first.</summary>
    private IEnumerable<S3ObjectVersion> ScanFirstVersions(string start, string after)
    {
        var request = new ListVersionsRequest
        {
            BucketName = _bucket,
            Prefix = _prefix + start,
            KeyMarker = after.Length > 0 ? _prefix + after : null,
        };
        S3ObjectVersion? oldest = null;
        while (true)
        {
            var page = Call("LIST", start, s3 => s3.ListVersionsAsync(request));
            foreach (var version in (page.Versions ?? []).Where(static version => version.IsDeleteMarker != true))
            {
                if (version.VersionId is null)
                {
                    throw new IOException(
                        $"s3://{_bucket} lists versions without IDs, as Google Cloud Storage does, so they cannot be read. "
                            + "Copy the oldest generation of each object back to its name (gcloud storage ls --all-versions, "
                            + "gcloud storage cp), and repeat this without deleted objects.");
                }

                if (oldest is not null && oldest.Key != version.Key)
                {
                    yield return oldest;
                }

                oldest = version;
            }

            if (page.IsTruncated == false)
            {
                break;
            }

            var next = (page.NextKeyMarker, page.NextVersionIdMarker);
            (request.KeyMarker, request.VersionIdMarker) =
                next.NextKeyMarker is { Length: > 0 } && next != (request.KeyMarker, request.VersionIdMarker)
                    ? next
                    : throw IncompleteListing(start);
        }

        if (oldest is not null)
        {
            yield return oldest;
        }
    }

    private IOException IncompleteListing(string start) =>
        new($"LIST s3://{_bucket}/{_prefix}{start} failed: the server has sent no complete listing. Check AWS_ENDPOINT_URL.");

    /// <summary>A bucket with Object Lock refuses an upload without a checksum. This is the one that all servers know.</summary>
    [SuppressMessage("Security", "CA5351", Justification = "The protocol asks for it. Each object has its own SHA-256.")]
    private static string ChecksumOf(ReadOnlySpan<byte> content) => Convert.ToBase64String(MD5.HashData(content));

    private T Call<T>(string action, string name, Func<AmazonS3Client, Task<T>> call)
    {
        try
        {
            return _clients.CallAsync(call).GetAwaiter().GetResult(); // The SDK has no blocking calls. The caller has its own thread.
        }
        catch (Exception failure) when (failure is not OutOfMemoryException) // The sources of credentials throw many types.
        {
            var problem = failure is AmazonS3Exception { StatusCode: >= HttpStatusCode.MultipleChoices } refusal
                ? $"{(int)refusal.StatusCode} {refusal.ErrorCode} {refusal.Message}"
                    + (refusal.StatusCode == HttpStatusCode.MovedPermanently ? " Set AWS_REGION to the region of the bucket." : "")
                : failure.Message;
            var message = $"{action} s3://{_bucket}/{_prefix}{name} failed: {problem.ReplaceLineEndings(" ").Trim()}";
            if (failure is AmazonS3Exception { ErrorCode: "InvalidObjectState" })
            {
                throw new ColdObjectException(message, failure);
            }

            var status = failure is AmazonServiceException service ? (int)service.StatusCode : 0;
            throw StoreUnavailableException.IsTemporary(status) || failure is IOException or { InnerException: IOException }
                ? new StoreUnavailableException(message, hasResponded: status != 0, failure)
                : new IOException(message, failure);
        }
    }
}
