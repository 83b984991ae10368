namespace Netcd.Api.Tests.Running;

/// <summary>A raw HTTP response.</summary>
/// <param name="Head">The status line and headers, without the final line break.</param>
/// <param name="Body">The body without its framing, as Latin-1.</param>
internal sealed record ApiResponse(string Head, string Body)
{
    public int Status => int.Parse(Head.AsSpan("HTTP/1.1 ".Length, 3));

    /// <summary>Gets a header value, or null if it is absent. Names are case-sensitive.</summary>
    public string? this[string header] => Head.Split("\r\n")
        .Where(line => line.StartsWith(header + ": ", StringComparison.Ordinal))
        .Select(line => line[(header.Length + 2)..])
        .SingleOrDefault();
}
