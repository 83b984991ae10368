using System.Diagnostics;
using Netcd.Raft;

namespace Netcd.Transport.Framing;

/// <summary>etcd's names for the kinds of streams, and their codecs.</summary>
internal static class StreamKinds
{
    /// <summary>The path segment after <c>/raft/stream/</c>.</summary>
    public static string PathOf(StreamKind kind) => kind switch
    {
        StreamKind.Message => "message",
        StreamKind.Append => "msgapp",
        _ => throw new UnreachableException($"{kind} has no path."),
    };

    /// <summary>The name in log lines.</summary>
    public static string NameOf(StreamKind kind) => kind switch
    {
        StreamKind.Message => "stream Message",
        StreamKind.Append => "stream MsgApp v2",
        _ => throw new UnreachableException($"{kind} has no name."),
    };

    public static IFrameEncoder CreateEncoder(StreamKind kind, Dialect dialect) => kind switch
    {
        StreamKind.Message => new MessageEncoder(dialect),
        StreamKind.Append => new AppendEncoder(dialect),
        _ => throw new UnreachableException($"{kind} has no encoder."),
    };

    /// <param name="kind">The kind of stream.</param>
    /// <param name="from">The sending member.</param>
    /// <param name="to">This member.</param>
    public static IFrameDecoder CreateDecoder(StreamKind kind, MemberId from, MemberId to) => kind switch
    {
        StreamKind.Message => new MessageDecoder(),
        StreamKind.Append => new AppendDecoder(from, to),
        _ => throw new UnreachableException($"{kind} has no decoder."),
    };
}
