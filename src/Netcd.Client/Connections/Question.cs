namespace Netcd.Client.Connections;

/// <summary>A request, without the member to which it goes.</summary>
/// <param name="Method">GET, PUT, POST or DELETE.</param>
/// <param name="Target">Path and query, escaped.</param>
internal sealed record Question(HttpMethod Method, string Target)
{
    public const string Form = "application/x-www-form-urlencoded";
    public const string Json = "application/json";

    /// <summary>The body; null for none.</summary>
    /// <remarks>
    /// A change always has one, if only an empty one: the connection pool sends a request without a body a second time by itself
    /// when an old connection ends instead of an answer, and a DELETE that is done twice says that there is no such key.
    /// </remarks>
    public ReadOnlyMemory<byte>? Content { get; init; } =
        Method == HttpMethod.Get ? default(ReadOnlyMemory<byte>?) : ReadOnlyMemory<byte>.Empty;

    public string ContentType { get; init; } = Form;

    public bool IsChange => Method != HttpMethod.Get;
}
