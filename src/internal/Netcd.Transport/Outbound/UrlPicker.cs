namespace Netcd.Transport.Outbound;

/// <summary>Picks one of a peer's URLs: uses it until it fails, then moves to the next, round-robin. Thread-safe.</summary>
internal sealed class UrlPicker
{
    private readonly Lock _gate = new();
    private Uri[] _urls;
    private int _current;

    /// <exception cref="UriFormatException">A URL is invalid.</exception>
    public UrlPicker(IReadOnlyList<string> urls) => _urls = Parse(urls);

    public Uri Current
    {
        get
        {
            lock (_gate)
            {
                return _urls[_current];
            }
        }
    }

    public void Replace(IReadOnlyList<string> urls)
    {
        var parsed = Parse(urls);
        lock (_gate)
        {
            (_urls, _current) = (parsed, 0);
        }
    }

    /// <summary>Moves to the next URL, unless another caller already did or the URLs have been replaced.</summary>
    public void MarkUnreachable(Uri url)
    {
        lock (_gate)
        {
            if (_urls[_current] == url)
            {
                _current = (_current + 1) % _urls.Length;
            }
        }
    }

    private static Uri[] Parse(IReadOnlyList<string> urls) => urls.Count > 0
        ? [.. urls.Select(url => new Uri(url, UriKind.Absolute))]
        : throw new UriFormatException("a member without peer URLs");
}
