using Netcd.Store.V2.Tree;

namespace Netcd.Store.V2;

/// <summary>The result of a v2 read.</summary>
public closed record V2GetResult
{
    /// <summary>The node, which is unaffected by later writes, and the store index at the time of the read.</summary>
    public sealed record Found(StoreNode Node, ulong Index) : V2GetResult;

    /// <summary>The node does not exist.</summary>
    public sealed record NotFound(V2StoreError Error) : V2GetResult;
}
