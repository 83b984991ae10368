namespace Netcd.Client.Connections;

/// <summary>An HTTP request that can be sent to any member.</summary>
/// <param name="Method">GET, HEAD, PUT, POST or DELETE.</param>
/// <param name="Target">The escaped path and query.</param>
internal sealed record ClusterRequest(HttpMethod Method, string Target)
{
    public const string Form = "application/x-www-form-urlencoded";
    public const string Json = "application/json";

    /// <summary>The body; null if there is none.</summary>
    /// <remarks>
    /// A write always has a body, even if it is empty. The connection pool silently retries a request without a body when a reused
    /// connection closes before the response, and a repeated DELETE fails with "key not found".
    /// </remarks>
    public ReadOnlyMemory<byte>? Content { get; init; } =
        Method == HttpMethod.Get || Method == HttpMethod.Head ? default(ReadOnlyMemory<byte>?) : ReadOnlyMemory<byte>.Empty;

    public string ContentType { get; init; } = Form;

    /// <summary>Whether it reads keys without a quorum. A member that is cut off answers that, with old values.</summary>
    public bool IsLocalRead { get; init; }

    /// <summary>Whether it writes a key that the client keeps alive. Such a write ends when the client leaves the member.</summary>
    public bool IsHarmlessIfLate { get; init; }

    public bool IsWrite => Method != HttpMethod.Get && Method != HttpMethod.Head;
}
