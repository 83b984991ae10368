using Netcd.Store.V2.Events;

namespace Netcd.Store.V2;

/// <summary>The result of a v2 write.</summary>
public closed record V2WriteResult
{
    /// <summary>The write succeeded. <paramref name="Event"/> describes the change.</summary>
    public sealed record Done(StoreEvent Event) : V2WriteResult;

    /// <summary>The write failed and changed nothing.</summary>
    public sealed record Refused(V2StoreError Error) : V2WriteResult;
}
