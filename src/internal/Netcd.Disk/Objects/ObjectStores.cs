namespace Netcd.Disk.Objects;

/// <summary>Opens the store that a URL names.</summary>
public static class ObjectStores
{
    private const string S3Scheme = "s3://";
    private const string FileScheme = "file://";

    /// <summary>Returns what is wrong with a URL, without repeating it: it may have a password. Null if it is valid.</summary>
    public static string? FindProblem(string url) =>
        url.Any(char.IsControl) || url != url.Trim() ? "it has a control character, or a space at an end"
        : IsS3(url) ? IsBucket(SplitS3(url).Bucket) && url.AsSpan().IndexOfAny('?', '#') < 0
                && !SplitS3(url).Prefix.Split('/').Any(static part => part is "." or "..")
            ? null
            : "give s3://bucket/prefix; the endpoint and the credentials come from the AWS_* variables"
        : PathOf(url) is { Length: > 0 } path && !path.Contains("://", StringComparison.Ordinal) ? null
        : "give a directory or s3://bucket/prefix";

    /// <summary>Opens a store without accessing it.</summary>
    /// <param name="url">A URL without a <see cref="FindProblem">problem</see>.</param>
    /// <param name="openBucket">Opens a bucket with a prefix, which is empty or ends with a slash.</param>
    /// <exception cref="IOException">The settings of S3 are invalid.</exception>
    public static IObjectStore Open(string url, Func<string, string, IObjectStore> openBucket) =>
        IsS3(url) && SplitS3(url) is var (bucket, prefix) ? openBucket(bucket, prefix)
        : new DirectoryObjectStore(Path.GetFullPath(PathOf(url)));

    private static bool IsS3(string url) => url.StartsWith(S3Scheme, StringComparison.OrdinalIgnoreCase);

    private static string PathOf(string url) => url.StartsWith(FileScheme, StringComparison.OrdinalIgnoreCase)
        ? Uri.TryCreate(url, UriKind.Absolute, out var file) && file.Host.Length == 0 ? file.LocalPath : ""
        : url;

    private static bool IsBucket(string name) =>
        name.Length > 0 && char.IsAsciiLetterOrDigit(name[0])
        && name.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_');

    private static (string Bucket, string Prefix) SplitS3(string url) =>
        url[S3Scheme.Length..].Split('/', StringSplitOptions.RemoveEmptyEntries) is [var bucket, .. var folders]
            ? (bucket, string.Concat(folders.Select(static folder => $"{folder}/")))
            : ("", "");
}
