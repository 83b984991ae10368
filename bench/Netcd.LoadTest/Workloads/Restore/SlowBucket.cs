using System.Collections.Specialized;
using System.Net;
using System.Text;

namespace Netcd.LoadTest.Workloads.Restore;

/// <summary>A stand-in for S3 that serves the files of a folder for reading, and delays each request.</summary>
internal sealed class SlowBucket : IDisposable
{
    private const int PageNames = 1000;

    private readonly HttpListener _listener = new();
    private readonly SortedList<string, FileInfo> _files;
    private readonly string[] _names;
    private readonly Lock _gate = new();
    private int _waiting;
    private (int Requests, int MostAtOnce) _counts;

    public SlowBucket(string folder, TimeSpan delay)
    {
        var files = new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories);
        _files = new(files.ToDictionary(file => Path.GetRelativePath(folder, file.FullName)), StringComparer.Ordinal);
        _names = [.. _files.Keys];
        _listener.Prefixes.Add($"{Url}/");
        _listener.Start();
        _ = Task.Run(async () =>
        {
            while (_listener.IsListening)
            {
                _ = RespondAsync(await _listener.GetContextAsync(), delay);
            }
        });
    }

    public string Url { get; } = $"http://127.0.0.1:{FreePorts.Take()}";

    public IList<FileInfo> Files => _files.Values;

    /// <summary>Returns the counts since the last call. No request may be running.</summary>
    public (int Requests, int MostAtOnce) TakeCounts()
    {
        (var counts, _counts) = (_counts, default);
        return counts;
    }

    public void Dispose() => _listener.Close();

    private async Task RespondAsync(HttpListenerContext context, TimeSpan delay)
    {
        lock (_gate)
        {
            _counts = (_counts.Requests + 1, Math.Max(_counts.MostAtOnce, Interlocked.Increment(ref _waiting)));
        }

        await Task.Delay(delay);
        Interlocked.Decrement(ref _waiting);
        var name = context.Request.Url!.AbsolutePath["/bucket".Length..].TrimStart('/');
        (context.Response.StatusCode, var body) = name is "" ? (200, Encoding.UTF8.GetBytes(List(context.Request.QueryString)))
            : _files.TryGetValue(name, out var file) ? (200, await File.ReadAllBytesAsync(file.FullName))
            : (404, "<Error><Code>NoSuchKey</Code></Error>"u8.ToArray());
        context.Response.Close(body, willBlock: false);
    }

    private string List(NameValueCollection query)
    {
        var prefix = query["prefix"] ?? "";
        var after = new[] { prefix, query["continuation-token"] ?? query["start-after"] }.Max(StringComparer.Ordinal);
        var found = Array.BinarySearch(_names, after, StringComparer.Ordinal);
        var names = _names.Skip(found < 0 ? ~found : found + 1).Take(PageNames + 1)
            .Where(name => name.StartsWith(prefix, StringComparison.Ordinal)).ToList();
        var page = names.Take(PageNames).Select(name => $"<Contents><Key>{name}</Key><Size>{_files[name].Length}</Size></Contents>");
        var end = names.Count > PageNames
            ? $"<IsTruncated>true</IsTruncated><NextContinuationToken>{names[^2]}</NextContinuationToken>"
            : "<IsTruncated>false</IsTruncated>";
        return $"<ListBucketResult>{string.Concat(page)}{end}</ListBucketResult>";
    }
}
