using System.Net;
using System.Runtime.InteropServices;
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

    /// <param name="bucket">The bucket.</param>
    /// <param name="prefix">What precedes each name: empty, or up to a slash.</param>
    /// <param name="readVariable">Returns an environment variable; empty if it is not set.</param>
    /// <exception cref="IOException">The endpoint is no URL.</exception>
    public S3ObjectStore(string bucket, string prefix, Func<string, string> readVariable) =>
        (_bucket, _prefix, _clients) = (bucket, prefix, new S3Clients(readVariable));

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

    public IReadOnlyList<string> List(string folder, string after) => Call("LIST", folder, async s3 =>
    {
        var names = new List<string>();
        var request = new ListObjectsV2Request
        {
            BucketName = _bucket,
            Prefix = _prefix + folder,
            StartAfter = after.Length > 0 ? _prefix + after : null,
        };
        while (true)
        {
            var page = await s3.ListObjectsV2Async(request);
            names.AddRange((page.S3Objects ?? []).Select(static found => found.Key)
                .Where(key => key.StartsWith(request.Prefix, StringComparison.Ordinal)).Select(key => key[_prefix.Length..]));
            if (page.IsTruncated == false)
            {
                names.Sort(StringComparer.Ordinal);
                return names;
            }

            request.ContinuationToken = page.NextContinuationToken is { Length: > 0 } next && next != request.ContinuationToken
                ? next
                : throw new IOException("the server has sent no complete listing. Check AWS_ENDPOINT_URL.");
        }
    });

    public void Delete(string name) => Call("DELETE", name, s3 => s3.DeleteObjectAsync(_bucket, _prefix + name));

    public void Dispose() => _clients.Dispose();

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
            throw new IOException($"{action} s3://{_bucket}/{_prefix}{name} failed: {problem.ReplaceLineEndings(" ").Trim()}", failure);
        }
    }
}
