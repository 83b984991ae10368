namespace Netcd.Disk.Objects;

/// <summary>A place in a cloud's object store.</summary>
/// <param name="IsAzure">Whether it is in Azure Blob Storage, and not behind S3's API.</param>
/// <param name="Bucket">The bucket, or Azure's container.</param>
/// <param name="Prefix">What precedes each name: empty, or up to a slash.</param>
public sealed record BucketUrl(bool IsAzure, string Bucket, string Prefix)
{
    private const string S3Scheme = "s3://";
    private const string AzureScheme = "azblob://";

    /// <summary>Whether the first version of each object is read, also where a store with versioning hides that.</summary>
    public bool IncludesDeleted { get; init; }

    internal bool IsValid =>
        Bucket.Length > 0 && char.IsAsciiLetterOrDigit(Bucket[0])
        && Bucket.All(c => char.IsAsciiLetterOrDigit(c) || c == '-' || (!IsAzure && c is '.' or '_'))
        && Prefix.AsSpan().IndexOfAny('?', '#') < 0 && !Prefix.Split('/').Any(static part => part is "." or "..");

    public override string ToString() => $"{(IsAzure ? AzureScheme : S3Scheme)}{Bucket}/{Prefix}";

    /// <summary>Returns null for another scheme. The result need not be valid.</summary>
    internal static BucketUrl? Parse(string url)
    {
        var isAzure = url.StartsWith(AzureScheme, StringComparison.OrdinalIgnoreCase);
        if (!isAzure && !url.StartsWith(S3Scheme, StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        var parts = url[(isAzure ? AzureScheme : S3Scheme).Length..].Split('/', StringSplitOptions.RemoveEmptyEntries);
        return new BucketUrl(isAzure, parts.FirstOrDefault(""), string.Concat(parts.Skip(1).Select(static folder => $"{folder}/")));
    }
}
