using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Runtime.InteropServices;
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
    private readonly S3Clients _clients;

    /// <param name="url">The bucket and the prefix.</param>
    /// <param name="readVariable">Returns an environment variable; empty if it is not set.</param>
    /// <exception cref="IOException">The endpoint is no URL.</exception>
    public S3ObjectStore(BucketUrl url, Func<string, string> readVariable) =>
        (_bucket, _prefix, _clients) = (url.Bucket, url.Prefix, new S3Clients(readVariable));

    public bool TryCreate(string name, ReadOnlyMemory<byte> content) => Call("PUT", name, async s3 =>
    {
        var bytes = MemoryMarshal.TryGetArray(content, out var array) ? array : content.ToArray();
        try
        {
            await s3.PutObjectAsync(new PutObjectRequest
            {
                BucketName = _bucket,
                Key = _prefix + name,
                InputStream = new MemoryStream(bytes.Array ?? [], bytes.Offset, bytes.Count, writable: false),
                IfNoneMatch = "*",
                MD5Digest = ChecksumOf(content.Span),
                UseChunkEncoding = false, // Not every server decodes it. The signature covers the content's SHA-256.
            });
            return true;
        }
        catch (AmazonS3Exception exists) when (exists.StatusCode == HttpStatusCode.PreconditionFailed)
        {
            return false;
        }
    });

    public byte[]? Read(string name) => Call("GET", name, async s3 =>
    {
        try
        {
            using var response = await s3.GetObjectAsync(_bucket, _prefix + name);
            var content = GC.AllocateUninitializedArray<byte>((int)response.ContentLength); // The handler has limited and set it.
            await response.ResponseStream.ReadExactlyAsync(content);
            return content;
        }
        catch (AmazonS3Exception missing) when (missing.ErrorCode == "NoSuchKey")
        {
            return null;
        }
    });

    public IReadOnlyList<string> List(string folder, string after) =>
        [.. Scan(folder, after).Select(static found => found.Name).Order(StringComparer.Ordinal)];

    public IEnumerable<ListedObject> Scan(string folder, string after)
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
                : throw new IOException(
                    $"LIST s3://{_bucket}/{request.Prefix} failed: the server has sent no complete listing. Check AWS_ENDPOINT_URL.");
        }
    }

    public void Delete(string name) => Call("DELETE", name, s3 => s3.DeleteObjectAsync(_bucket, _prefix + name));

    public void Dispose() => _clients.Dispose();

    /// <summary>A bucket with Object Lock refuses an upload without a checksum. This is the one that all servers know.</summary>
    [SuppressMessage("Security", "CA5351", Justification = "The protocol asks for it. Each object has its own SHA-256.")]
    private static string ChecksumOf(ReadOnlySpan<byte> content) => Convert.ToBase64String(MD5.HashData(content));

    private T Call<T>(string action, string name, Func<AmazonS3Client, Task<T>> call)
    {
        try
        {
            return call(_clients.Get()).GetAwaiter().GetResult(); // The SDK has no blocking calls, and the caller has its own thread.
        }
        catch (Exception failure) when (failure is not OutOfMemoryException) // The sources of credentials throw many types.
        {
            var problem = failure is AmazonS3Exception { StatusCode: >= HttpStatusCode.MultipleChoices } refusal
                ? $"{(int)refusal.StatusCode} {refusal.ErrorCode} {refusal.Message}"
                    + (refusal.StatusCode == HttpStatusCode.MovedPermanently ? " Set AWS_REGION to the region of the bucket." : "")
                : failure.Message;
            var message = $"{action} s3://{_bucket}/{_prefix}{name} failed: {problem.ReplaceLineEndings(" ").Trim()}";
            var status = failure is AmazonServiceException service ? (int)service.StatusCode : 0;
            throw StoreUnavailableException.IsTemporary(status) || failure is IOException or { InnerException: IOException }
                ? new StoreUnavailableException(message, hasResponded: status != 0, failure)
                : new IOException(message, failure);
        }
    }
}
