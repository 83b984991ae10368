using Google.Protobuf;
using Netcd.Client.V3.Messages;

namespace Netcd.Ctl.Printing;

/// <summary>The result of a v3 command in each format of <c>--write-out</c>. Null marks a format that etcdctl lacks for it.</summary>
/// <param name="Simple">Prints the default format.</param>
internal sealed record V3Report(Action<V3Output> Simple)
{
    public Action<V3Output>? Fields { get; init; }

    public Func<object>? Json { get; init; }

    public TextTable? Table { get; init; }

    public IMessage? Protobuf { get; init; }

    /// <summary>Describes a line that is printed in all formats.</summary>
    public static V3Report Always(string line) => new(output => output.Line(line)) { IgnoresFormat = true };

    public bool IgnoresFormat { get; private init; }

    /// <summary>Describes a response that holds only a header.</summary>
    public static V3Report Confirm(string line, IMessage response, ResponseHeader header) => new(output => output.Line(line))
    {
        Fields = output => output.Header(header),
        Json = () => JsonWith(header),
        Protobuf = response,
    };

    /// <summary>Describes a result whose simple format is the rows of its table.</summary>
    public static V3Report OfTable(TextTable table) =>
        new(output => output.Lines(table.Rows.Select(row => string.Join(", ", row)))) { Table = table };

    /// <summary>Starts the JSON of a response.</summary>
    public static GoJsonObject JsonWith(ResponseHeader? header) =>
        new GoJsonObject().Object("header", header is null ? null : JsonOf(header));

    public static GoJsonObject JsonOf(ResponseHeader header) => new GoJsonObject()
        .Number("cluster_id", header.ClusterId).Number("member_id", header.MemberId)
        .Number("revision", header.Revision).Number("raft_term", header.RaftTerm);
}
