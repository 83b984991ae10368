using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Concurrency;

/// <summary>The leader of an election.</summary>
/// <param name="Key">The key that represents it.</param>
/// <param name="Value">The value that it campaigned with or last proclaimed, such as its address.</param>
/// <param name="FencingToken">A number that grows with each new leader.</param>
public sealed record V3Leader(V3Bytes Key, V3Bytes Value, long FencingToken)
{
    internal static V3Leader? Of(RangeResponse first) =>
        first.Kvs is [var leader] ? new V3Leader(leader.Key, leader.Value, leader.CreateRevision) : null;
}
