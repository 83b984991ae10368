namespace Netcd.Api.V2.Keys;

/// <summary>The kinds of v2 keys requests that the metrics distinguish. The store counts watches.</summary>
internal enum V2RequestKind
{
    Get,
    Head,
    QuorumGet,
    Put,
    Post,
    Delete,
}
