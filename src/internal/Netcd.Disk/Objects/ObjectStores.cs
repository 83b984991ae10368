namespace Netcd.Disk.Objects;

/// <summary>Opens the store that a URL names.</summary>
public static class ObjectStores
{
    private const string FileScheme = "file://";
    private const string Forms = "give a directory, s3://bucket/prefix or azblob://container/prefix";
    private const string S3Form = "give s3://bucket/prefix; the endpoint and the credentials come from the AWS_* variables";
    private const string AzureForm = "give azblob://container/prefix; the account and the credentials come from the AZURE_* variables";

    /// <summary>The folder of manifests, which every backup has.</summary>
    private const string ManifestFolder = "bases";

    private static readonly string[] Schemes =
        ["s3", "s3a", "azblob", "az", "azure", "abfs", "abfss", "gs", "gcs", "http", "https", "file"];
    private static readonly string[] Hosts = [".amazonaws.com", ".core.windows.net", "storage.googleapis.com"];

    /// <summary>Returns what is wrong with a URL, without repeating it: it may have a password. Null if it is valid.</summary>
    public static string? FindProblem(string url)
    {
        if (HasStrayCharacter(url))
        {
            return "it has a control character, or a space at an end";
        }

        if (BucketUrl.Parse(url) is { } bucket)
        {
            return bucket.IsValid ? null : bucket.IsAzure ? AzureForm : S3Form;
        }

        var path = PathOf(url);
        if (!IsPath(path))
        {
            return url.Contains(".core.windows.net", StringComparison.OrdinalIgnoreCase) ? AzureForm
                : url.StartsWith("gs:", StringComparison.OrdinalIgnoreCase)
                    ? "for Google Cloud Storage, give s3://bucket/prefix and set AWS_ENDPOINT_URL_S3=https://storage.googleapis.com"
                : Forms;
        }

        return FindTypo(path) is { } typo && !Directory.Exists(Path.Combine(path, ManifestFolder)) ? $"{typo}; {Forms}" : null;
    }

    /// <summary>Whether a URL is a valid path that nobody means as one.</summary>
    public static bool IsMistyped(string url) =>
        !HasStrayCharacter(url) && BucketUrl.Parse(url) is null && IsPath(PathOf(url)) && FindTypo(PathOf(url)) is not null;

    /// <summary>Returns a warning for a mistyped URL that is accepted because a backup lies there. Null for all others.</summary>
    public static string? FindWarning(string url) =>
        FindProblem(url) is null && BucketUrl.Parse(url) is null && FindTypo(PathOf(url)) is { } typo
            ? $"{typo}, so the backup goes to the local folder {Path.GetFullPath(PathOf(url))}. Correct the flag"
            : null;

    public static bool IsBucket(string url) => BucketUrl.Parse(url) is not null;

    /// <summary>Opens a store without accessing it.</summary>
    /// <param name="url">A URL without a <see cref="FindProblem">problem</see>.</param>
    /// <param name="openBucket">Opens the store of a cloud.</param>
    /// <exception cref="IOException">The settings of that cloud are invalid.</exception>
    public static IObjectStore Open(string url, Func<BucketUrl, IObjectStore> openBucket) =>
        BucketUrl.Parse(url) is { } bucket ? openBucket(bucket) : new DirectoryObjectStore(Path.GetFullPath(PathOf(url)));

    private static bool HasStrayCharacter(string url) => url.Any(char.IsControl) || url != url.Trim();

    private static bool IsPath(string path) => path.Length > 0 && !path.Contains("://", StringComparison.Ordinal);

    private static string PathOf(string url) => url.StartsWith(FileScheme, StringComparison.OrdinalIgnoreCase)
        ? Uri.TryCreate(url, UriKind.Absolute, out var file) && file.Host.Length == 0 ? file.LocalPath : ""
        : url;

    /// <summary>Recognizes a valid path that nobody means as one.</summary>
    private static string? FindTypo(string path)
    {
        var parts = path.ToLowerInvariant().Split('/', '\\');
        var first = parts[0];
        var looksLikeUrl = parts.Any(static part => part.IndexOfAny([':', ';']) is > 0 and var end && Schemes.Contains(part[..end]))
            || (Schemes.Contains(first) && parts is [_, "", _, ..])
            || (first.Length > "c:".Length && first.EndsWith(':'))
            || first.StartsWith("arn:", StringComparison.Ordinal)
            || Hosts.Any(host => first.EndsWith(host, StringComparison.Ordinal));
        return looksLikeUrl ? "it looks like a mistyped URL"
            : path is ['"' or '\'' or '~' or '$', ..] ? $"it begins with {path[0]}, which only a shell would replace"
            : null;
    }
}
