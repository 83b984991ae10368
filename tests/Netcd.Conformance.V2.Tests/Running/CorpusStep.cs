using Netcd.TestKit.RawHttp;

namespace Netcd.Conformance.V2.Tests.Running;

/// <summary>One instruction of a corpus file.</summary>
public abstract record CorpusStep
{
    /// <summary>The source of the step, for messages: file, line and section title.</summary>
    public required string Location { get; init; }

    /// <summary>The name of the accepted difference that this step must show, or null if the responses must match.</summary>
    public string? Accepted { get; init; }

    /// <summary>Sends a request <paramref name="Times"/> times. <c>{i}</c> in it is replaced with the 1-based round.</summary>
    public sealed record Exchange(Func<int, RawRequest> Request, string Description, int Times) : CorpusStep;

    /// <summary>Sends bytes that need not be a valid request, on a new connection.</summary>
    public sealed record Raw(RawRequest Request) : CorpusStep;

    /// <summary>Sends all following requests with a client certificate for this common name.</summary>
    public sealed record Certificate(string CommonName) : CorpusStep;

    /// <summary>Repeats a GET until its response contains <paramref name="Text"/>. The last responses are compared.</summary>
    public sealed record Await(string Target, string Text) : CorpusStep;

    /// <summary>Opens a named watch and compares the response headers, which arrive at once.</summary>
    public sealed record Watch(string Name, string Target) : CorpusStep;

    /// <summary>Reads the next events of a stream, one per chunk.</summary>
    public sealed record Events(string Name, int Count) : CorpusStep;

    /// <summary>Reads a stream up to the event that contains a text. A duplicated event counts once.</summary>
    public sealed record Until(string Name, string Text) : CorpusStep;

    /// <summary>Discards everything that a watch has received, and reports whether the server left it open.</summary>
    public sealed record Rest(string Name) : CorpusStep;

    /// <summary>Reads a watch to its end.</summary>
    public sealed record End(string Name) : CorpusStep;

    /// <summary>Closes a watch.</summary>
    public sealed record Drop(string Name) : CorpusStep;
}
