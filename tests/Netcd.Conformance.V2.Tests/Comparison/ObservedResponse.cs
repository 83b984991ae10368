using Netcd.TestKit.RawHttp;

namespace Netcd.Conformance.V2.Tests.Comparison;

/// <summary>The parts of a server's response that are compared.</summary>
/// <param name="Outcome">The status line, or a marker that the connection was lost.</param>
/// <param name="Headers">The headers in the order received.</param>
/// <param name="Framing">How the body was framed and whether the connection was closed after it.</param>
/// <param name="Body">The body, one character per byte.</param>
/// <param name="Note">Diagnostic text that is not compared.</param>
public sealed record ObservedResponse(
    string Outcome,
    IReadOnlyList<(string Name, string Value)> Headers,
    string Framing,
    string Body,
    string Note)
{
    public static ObservedResponse From(RawResponse response) => new(
        response.Head.StatusLine,
        response.Head.Headers,
        $"{response.Framing}{(response.Closed ? ", closed" : string.Empty)}",
        response.Body,
        Note: string.Empty);

    /// <summary>Creates a result for headers whose body has not arrived yet.</summary>
    public static ObservedResponse FromHead(RawHead head) =>
        new(head.StatusLine, head.Headers, Framing: string.Empty, Body: string.Empty, Note: string.Empty);

    /// <summary>Creates a result for part of a body.</summary>
    public static ObservedResponse FromText(string text) =>
        new(Outcome: string.Empty, Headers: [], Framing: string.Empty, text, Note: string.Empty);

    public static ObservedResponse ConnectionLost(string note) =>
        new(Outcome: "connection lost", Headers: [], Framing: string.Empty, Body: string.Empty, note);
}
